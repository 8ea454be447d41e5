package io.pika.node.server.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.pika.node.engine.fastpath.FastPathBatch;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.FrameProgress;
import io.pika.node.engine.task.KeyHandler;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Tagged;
import io.pika.node.server.local.ForwardedBatches;
import io.pika.node.server.local.SlotJobs;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.protocol.PieceSource;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.StreakFrame;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One {@link StreakFrame} from its arrival to its answer. The fast path runs its first commands. If the frame has a client number, the
 * others become tasks; otherwise the peer sends them again. It starts on the connection's event loop, and its replies come on any thread.
 */
final class ForwardedFrame implements ForwardedBatches.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardedFrame.class);
  private static final int[] NO_ENDS = {};

  private final Context context;
  private final PeerRequest request;
  private final PeerService.Answer answer;
  /** The fast path, the tasks, and {@link #addRestTo} until it returns. Whichever ends last answers. */
  private final AtomicInteger unfinished = new AtomicInteger(1);
  private boolean ranWhole;
  /** The replies of the fast path as they were before the commit, for the stored replies of the tasks. */
  private ByteBuf firstReplies = Unpooled.EMPTY_BUFFER;
  private int[] firstEnds = NO_ENDS;
  private @Nullable ByteBuf fastAnswer;
  /** Of the tasks; null for one that has not run. */
  private @Nullable Reply[] replies = {};
  private volatile boolean unconfirmed;

  /** What the frames of a connection share. */
  record Context(SlotJobs jobs, Leadership leadership, PeerTasks tasks, PeerLongReplies longReplies,
      HeldReplies held) {}

  ForwardedFrame(Context context, PeerRequest request, PeerService.Answer answer) {
    this.context = context;
    this.request = request;
    this.answer = answer;
  }

  int table() {
    return request.table();
  }

  int client() {
    return request.client();
  }

  void decline() {
    request.command().release();
    answer.reply(ForwardedBatches.nothing());
  }

  void addTo(ForwardedBatches fastPath) {
    unfinished.incrementAndGet();
    fastPath.add(table(), request.protocol(), request.command().retain(), Tagged.of(request), this);
  }

  @Override
  public void ran(FastPathBatch batch) {
    ByteBuf frame = request.command();
    ranWhole = StreakFrame.routeBytes(StreakFrame.rows(frame)) + batch.requestBytes() == frame
        .readableBytes();
    if (!ranWhole && client() != 0) {
      firstReplies = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(batch.replies()));
      firstEnds = batch.replyEnds().clone();
    }
  }

  @Override
  public void answer(ByteBuf ofFastPath) {
    fastAnswer = ofFastPath;
    finishOne();
  }

  @Override
  public boolean failed(Reply error) {
    if (!PeerRequests.isUnconfirmed(context.leadership, request, error)) {
      return false;
    }
    unconfirmed = true;
    finishOne();
    return true;
  }

  /** Called once, after the fast path has run or was left out. */
  void addRestTo(List<SlotTask> tasks) {
    try {
      if (!ranWhole && client() != 0) {
        addTasks(StreakFrame.commands(request.command()), tasks);
      }
    } finally {
      request.command().release();
    }
    finishOne();
  }

  private void addTasks(List<StreakFrame.Routed> commands, List<SlotTask> tasks) {
    FrameProgress progress = new FrameProgress(
        commands.stream().mapToInt(StreakFrame.Routed::slot).toArray());
    int first = firstEnds.length;
    for (int i = 0; i < first; i++) {
      int from = i == 0 ? 0 : firstEnds[i - 1];
      progress.finish(i, Reply.raw(firstReplies.slice(from, firstEnds[i] - from)));
      commands.get(i).request().release();
    }
    replies = new @Nullable Reply[commands.size() - first];
    Tagged tagged = new Tagged(Objects.requireNonNullElse(request.tag(), RequestTag.REPEATABLE),
        request.protocol(), client());
    List<SlotTask> own = new ArrayList<>(replies.length);
    for (int i = first; i < commands.size(); i++) {
      StreakFrame.Routed command = commands.get(i);
      if (context.jobs.find(command.request()) instanceof KeyHandler handler) {
        own.add(new SlotTask(table(), command.slot(), command.epoch(), command.request(), handler,
            new CommandReply(i - first, command), false, client(), tagged.inFrame(progress, i)));
      } else {
        command.request().release();
      }
    }
    unfinished.addAndGet(own.size());
    tasks.addAll(own);
  }

  /** Receives the outcome of one task. */
  final class CommandReply implements TaskReply {
    private final int index;
    private final StreakFrame.Routed command;
    private long counted;

    private CommandReply(int index, StreakFrame.Routed command) {
      this.index = index;
      this.command = command;
    }

    @Override
    public void waits(Reply reply) {
      counted = context.tasks.waits(table(), reply);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A script could return an equal error.
    public void done(Reply reply) {
      // First, because a large reply is charged again when it is held.
      context.tasks.answered(table(), counted);
      replies[index] = reply == Tagged.SKIPPED
          ? null
          : context.held.holdIfLarge(request, Objects.requireNonNull(command.request().command()), reply);
      if (PeerRequests.isUnconfirmed(context.leadership, request, reply)) {
        unconfirmed = true;
      }
      end();
    }

    @Override
    public void refused(Verdict why) {
      context.tasks.refused(table(), command.slot(), why);
      end();
    }

    /** Also for a task that is dropped with its connection. */
    void end() {
      command.request().release();
      finishOne();
    }
  }

  private void finishOne() {
    if (unfinished.decrementAndGet() > 0) {
      return;
    }
    if (replies.length == 0 && !unconfirmed) {
      answer.reply(fastAnswer == null ? ForwardedBatches.nothing() : fastAnswer);
      return;
    }
    try {
      ByteBuf whole = unconfirmed ? null : encode();
      if (whole == null) {
        answer.refuse(unconfirmed ? PeerStatus.UNCONFIRMED : PeerStatus.TROUBLE, 0);
      } else {
        answer.reply(whole);
      }
    } finally {
      releaseReplies();
    }
  }

  /** Null if there is no memory for the answer. */
  private @Nullable ByteBuf encode() {
    int[] fastEnds = fastAnswer == null ? NO_ENDS : StreakFrame.ends(fastAnswer, firstEnds.length);
    if (fastEnds == null) {
      return null;
    }
    ByteBuf out = Unpooled.EMPTY_BUFFER;
    try {
      out = ByteBufAllocator.DEFAULT.buffer();
      int[] ends = Arrays.copyOf(fastEnds, fastEnds.length + replies.length);
      if (fastAnswer != null && fastEnds.length > 0) {
        out.writeBytes(fastAnswer, fastAnswer.readerIndex(), fastEnds[fastEnds.length - 1]);
      }
      for (int i = 0; i < replies.length; i++) {
        Reply reply = replies[i];
        replies[i] = null;
        switch (reply) {
          case null -> StreakFrame.writeSkipped(out);
          case Reply.InPieces(PieceSource source) ->
            StreakFrame.writeLongReply(context.longReplies.register(source), out);
          default -> ReplyEncoder.write(reply, request.protocol(), out);
        }
        ends[fastEnds.length + i] = out.writerIndex();
      }
      return StreakFrame.answer(out, ends);
    } catch (OutOfMemoryError full) {
      LOG.warn("no memory for the response to a forwarded batch: {}", full.getMessage());
      out.release();
      return null;
    }
  }

  private void releaseReplies() {
    if (fastAnswer != null) {
      fastAnswer.release();
    }
    for (Reply reply : replies) {
      if (reply != null) {
        reply.release();
      }
    }
  }
}
