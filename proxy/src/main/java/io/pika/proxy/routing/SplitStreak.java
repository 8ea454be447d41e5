package io.pika.proxy.routing;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.pika.core.model.Table;
import io.pika.proxy.peer.PeerOutcome;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.peer.RequestTag;
import io.pika.proxy.peer.Upstream;
import io.pika.proxy.protocol.Access;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.RequestUnits;
import io.pika.proxy.protocol.StreakFrame;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A streak that the {@link StreakRouter} has cut, and what came of its parts. */
public final class SplitStreak {
  /** Of a leader whose answer makes no sense: it may have run anything. */
  private static final PeerOutcome FAILED = new PeerOutcome.Refused(PeerStatus.TROUBLE, 0);
  /** What a leader has left undone, it has refused. */
  private static final PeerOutcome LEFT = new PeerOutcome.Refused(PeerStatus.NOT_LEADER, 0);

  private final Table table;
  private final List<Part> parts;
  private final List<Part> partOf;
  private final Command[] commands;
  private final int[] requestEnds;
  private final RouterStats stats;
  private final AtomicInteger missing;
  private long requestUnits;
  private long lastRequestUnits;

  /** The commands that go one {@linkplain Upstream#way way} to one leader. */
  static final class Part {
    final int node;
    final int way;
    /** Its keys lie between these. */
    int slotFrom = Integer.MAX_VALUE;
    int slotTo;
    /** Of the lowest slot. */
    long epoch;
    int commands;
    int rows;
    int requestBytes;
    boolean writes;
    /** The replies of all its commands if the frame was replayed; otherwise empty. */
    List<Reply> replayed = List.of();
    ByteBuf frame = Unpooled.EMPTY_BUFFER;

    private ByteBuf replies = Unpooled.EMPTY_BUFFER;
    private int[] replyEnds = {};
    /** Of the commands that have no reply there. */
    private PeerOutcome others = LEFT;
    /** How many of its commands have been gathered. */
    private int next;

    Part(int node, int way) {
      this.node = node;
      this.way = way;
    }

    void route(int slot, long slotsEpoch) {
      StreakFrame.route(frame, rows++, slot, slotsEpoch);
      epoch = slot < slotFrom ? slotsEpoch : epoch;
      slotFrom = Math.min(slotFrom, slot);
      slotTo = Math.max(slotTo, slot);
    }

    PeerRequest request(int table, int protocol, int timeoutMs, @Nullable RequestTag tag) {
      return new PeerRequest(table, slotFrom, slotTo, epoch, PeerRequest.Order.NONE, protocol, timeoutMs,
          frame, 0, tag);
    }

    private void take(PeerOutcome outcome) {
      if (outcome instanceof PeerOutcome.Answered(ByteBuf answer)) {
        int[] ends = StreakFrame.ends(answer, commands);
        replies = answer;
        replyEnds = ends == null ? replyEnds : ends;
        others = ends == null ? FAILED : LEFT;
      } else if (outcome instanceof PeerOutcome.Continues(long _, ByteBuf bytes)) {
        bytes.release();
        others = FAILED;
      } else {
        others = outcome;
      }
    }

    /** Where the next reply begins. */
    private int from() {
      return replies.readerIndex() + (next == 0 ? 0 : replyEnds[next - 1]);
    }

    private int length() {
      return replies.readerIndex() + replyEnds[next] - from();
    }

    private boolean hasReply() {
      return next < replyEnds.length;
    }

    /** A leader that has lost its log or its lease answers all with an error. */
    private boolean hasSucceeded() {
      return hasReply() && replies.getByte(from()) != '-';
    }
  }

  /** Hears what came of all commands, in their order. Ranges are of the bytes of the streak's requests. */
  public interface Gathering {
    /** Some have run. Takes over their replies. */
    void ran(int from, int to, Command[] commands, ByteBuf replies);

    /** One has failed, may have failed, or was replayed. Takes over the reply. */
    void failed(int from, int to, Reply reply);

    /** One has done nothing, and is to be routed as any request. */
    void left(int from, int to);
  }

  SplitStreak(Table table, List<Part> parts, List<Part> partOf, Command[] commands, int[] requestEnds,
      RouterStats stats) {
    this.table = table;
    this.parts = parts;
    this.partOf = partOf;
    this.commands = commands;
    this.requestEnds = requestEnds;
    this.stats = stats;
    this.missing = new AtomicInteger(parts.size());
  }

  Table table() {
    return table;
  }

  List<Part> parts() {
    return parts;
  }

  Upstream.Callback callback(Part part, Runnable then) {
    return outcome -> {
      part.take(outcome);
      if (missing.decrementAndGet() == 0) {
        then.run();
      }
    };
  }

  /** Of all its requests. */
  public int requestBytes() {
    return from(commands.length);
  }

  /** During {@link Gathering#ran}: the cost of its commands. */
  public long requestUnits() {
    return requestUnits;
  }

  /** The same for the last of them. */
  public long lastRequestUnits() {
    return lastRequestUnits;
  }

  private int from(int command) {
    return command == 0 ? 0 : requestEnds[command - 1];
  }

  /** Once, when all parts have their outcomes. */
  public void gather(ByteBufAllocator allocator, Gathering gathering) {
    for (int i = 0; i < commands.length;) {
      Part part = partOf.get(i);
      if (part.hasSucceeded()) {
        i = gatherReplies(i, allocator, gathering);
        continue;
      }
      Reply reply = part.hasReply()
          ? new Reply.Raw(part.replies.retainedSlice(part.from(), part.length()))
          : unanswered(commands[i], part);
      part.next++;
      if (reply == null) {
        gathering.left(from(i), from(++i));
      } else {
        gathering.failed(from(i), from(++i), reply);
      }
    }
  }

  /** Null: the command is routed again. That includes a read that timed out at a compute node, which is about to be replaced. */
  private @Nullable Reply unanswered(Command command, Part part) {
    if (!part.replayed.isEmpty()) {
      return part.replayed.get(part.next);
    }
    PeerOutcome outcome = part.others;
    boolean reads = command.access() == Access.READ;
    return table.isServerless() && !part.writes && outcome instanceof PeerOutcome.Unknown
        ? null
        : Outcomes.lastWord(outcome, reads, stats);
  }

  /** Returns the first command that has none. */
  private int gatherReplies(int first, ByteBufAllocator allocator, Gathering gathering) {
    int bytes = 0;
    for (Part part : parts) {
      bytes += part.hasReply() ? part.replies.writerIndex() - part.from() : 0;
    }
    ByteBuf out = allocator.directBuffer(first == 0 ? bytes : 0);
    int end = first;
    requestUnits = 0;
    try {
      for (; end < commands.length && partOf.get(end).hasSucceeded(); end++) {
        Part part = partOf.get(end);
        out.writeBytes(part.replies, part.from(), part.length());
        lastRequestUnits = RequestUnits.of(commands[end], (long) from(end + 1) - from(end) + part.length());
        requestUnits += lastRequestUnits;
        part.next++;
      }
    } catch (OutOfMemoryError full) {
      out.release();
      throw full;
    }
    gathering.ran(from(first), from(end), Arrays.copyOfRange(commands, first, end), out);
    return end;
  }

  /** In any case, when all parts have their outcomes. */
  public void release() {
    for (Part part : parts) {
      part.replies.release();
      for (int i = part.next; i < part.replayed.size(); i++) {
        part.replayed.get(i).release();
      }
    }
  }
}
