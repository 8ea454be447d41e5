package io.pika.node.server.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.pika.core.bytes.Bytes;
import io.pika.node.control.lease.PeerLeaseGrants;
import io.pika.node.engine.Engine;
import io.pika.node.engine.spi.Leadership;
import io.pika.node.engine.spi.TaskReply;
import io.pika.node.engine.spi.Verdict;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.RangeTask;
import io.pika.node.engine.task.SlotJob;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.engine.task.Tagged;
import io.pika.node.engine.task.TransactionStep;
import io.pika.node.engine.task.Unblock;
import io.pika.node.gateway.KeyCountProbe;
import io.pika.node.idle.TableActivity;
import io.pika.node.notification.feed.Feed;
import io.pika.node.notification.pubsub.PubSub;
import io.pika.node.server.connection.Observers;
import io.pika.node.server.handler.ScriptingCommands;
import io.pika.node.server.local.CommandBatch;
import io.pika.node.server.local.EventLoopFastPath;
import io.pika.node.server.local.RangeCommands;
import io.pika.node.server.local.RangeRunner;
import io.pika.node.server.local.SlotJobs;
import io.pika.node.transaction.protocol.Message;
import io.pika.proxy.peer.PeerOperation;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.peer.PeerStatus;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.PieceSource;
import io.pika.proxy.protocol.ProtocolException;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplyEncoder;
import io.pika.proxy.protocol.ReplySize;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import io.pika.proxy.protocol.RequestParser;
import io.pika.proxy.protocol.Scope;
import io.pika.proxy.protocol.StreakFrame;
import io.pika.proxy.protocol.Support;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests that other nodes forward because this node leads their slots: run as clients' are, in batches. And messages
 * that were published at other nodes, and scripts that were loaded there.
 */
public final class PeerRequests implements PeerService {
  private static final Logger LOG = LoggerFactory.getLogger(PeerRequests.class);

  /** A node that took a request from a client has held it against the limits; a transaction is longer than one. */
  private static final RequestLimits LIMITS = RequestLimits.of(1 << 30);

  /** Of one connection: far fewer than the requests that it may have under way at all. */
  private static final int MAX_PARKED = 4_096;
  private static final TaskReply IGNORED = new TaskReply() {
    @Override
    public void done(Reply reply) {
      reply.release();
    }

    @Override
    public void refused(Verdict why) {
      LOG.debug("Cannot cancel a blocked command, because this node does not lead its slot: {}", why);
    }
  };

  private final Engine engine;
  private final SlotJobs jobs;
  private final RangeRunner ranges;
  private final Leadership leadership;
  private final PubSub pubSub;
  private final ScriptingCommands scripting;
  private final PeerLeaseGrants backing;
  private final TableActivity activity;
  private final Observers observers;
  private final Supplier<EventLoopFastPath> streaks;
  private final IntPredicate observed;
  private final AtomicLong lastNumber;
  private final HeldReplies held;
  private final IntPredicate hasOneSlot;

  /**
   * @param streaks those of the thread that asks
   * @param observed whether a table's commands must take the general path
   * @param firstNumber of long replies: any that earlier processes of this node did not have
   */
  public PeerRequests(Engine engine, SlotJobs jobs, RangeRunner ranges, Leadership leadership,
      PubSub pubSub, ScriptingCommands scripting, PeerLeaseGrants backing,
      Supplier<EventLoopFastPath> streaks,
      IntPredicate observed,
      long firstNumber, TableActivity activity, Observers observers, HeldReplies held,
      IntPredicate hasOneSlot) {
    this.held = held;
    this.hasOneSlot = hasOneSlot;
    this.observers = observers;
    this.activity = activity;
    this.streaks = streaks;
    this.observed = observed;
    this.engine = engine;
    this.jobs = jobs;
    this.ranges = ranges;
    this.leadership = leadership;
    this.pubSub = pubSub;
    this.scripting = scripting;
    this.backing = backing;
    this.lastNumber = new AtomicLong(firstNumber);
  }

  @Override
  public PeerService.Session connected(int node, Executor loop, BooleanSupplier room) {
    return new Connection(node, loop, room);
  }

  /** Whether a commit has an unknown outcome because the table has left this node. The next writer knows it, so the peer should replay. */
  static boolean isUnconfirmed(Leadership leadership, PeerRequest request, Reply reply) {
    return request.tag() != null && reply instanceof Reply.Err error && error.code().equals("IOERR")
        && leadership.check(request.table(), request.slotFrom(), request.epoch()) != Verdict.LEADS;
  }

  private final class Connection implements PeerService.Session {
    private final int node;
    private final PeerTasks tasks;
    private final PeerFrames frames;
    private final ForwardedFrame.Context frameContext;
    private RequestParser parser = new RequestParser(LIMITS);
    private List<SlotTask> batch = new ArrayList<>();
    /** Requests that wait here for the peer's clients. */
    private final Map<Bytes, SlotTask> parked = new ConcurrentHashMap<>();
    private final PeerLongReplies longReplies = new PeerLongReplies(lastNumber);

    Connection(int node, Executor loop, BooleanSupplier room) {
      this.node = node;
      this.tasks = new PeerTasks(engine, loop, room, held, this::drop);
      this.frames = new PeerFrames(tasks, room, streaks, observed);
      this.frameContext = new ForwardedFrame.Context(jobs, leadership, tasks, longReplies, held);
    }

    @Override
    public void request(PeerRequest forwarded, Answer answer) {
      if (StreakFrame.is(forwarded.command())) {
        activity.touch(forwarded.table());
        runBatch();
        frames.add(new ForwardedFrame(frameContext, forwarded, answer));
        return;
      }
      frames.run();
      Request request = parse(forwarded.command());
      Command command = request == null ? null : request.command();
      if (request == null || command == null) {
        LOG.error("node {} forwarded an unknown command", node);
        if (request != null) {
          request.release();
        }
        answer.refuse(PeerStatus.TROUBLE, 0);
        return;
      }
      PeerOperation operation = PeerOperation.decode(request);
      if (operation != null) {
        run(operation, forwarded, request, answer);
        return;
      }
      TaskReply reply = new PeerReply(forwarded, request, answer, longReplies);
      if (command.scope() == Scope.TABLE || RangeCommands.isWait(request) || command == Command.WAITAOF
          || command == Command.SYNC) {
        if (!KeyCountProbe.is(request)) {
          activity.touch(forwarded.table());
        }
        ranges
            .run(new RangeTask(forwarded.table(), forwarded.slotFrom(), forwarded.slotTo(), forwarded.epoch(),
                reply, Tagged.of(forwarded)), request);
        return;
      }
      SlotJob job = jobs.find(request);
      if (job == null && command.scope() == Scope.SESSION) {
        reply.done(onSession(forwarded.table(), request));
        return;
      }
      if (job == null) {
        reply.done(CommandBatch.NOT_BOUND);
        return;
      }
      if (job instanceof TransactionStep step) {
        addStep(forwarded, request, step, reply);
        return;
      }
      activity.touch(forwarded.table());
      add(forwarded, request, job, reply);
    }

    /** Takes over the request that carried the operation. */
    private void run(PeerOperation operation, PeerRequest forwarded, Request request, Answer answer) {
      int table = forwarded.table();
      switch (operation) {
        case PeerOperation.Blocking blocking -> runBlocking(blocking, forwarded, request, answer);
        case PeerOperation.NextPiece(long number) -> {
          request.release();
          activity.touch(table);
          longReplies.next(number, forwarded.protocol(), answer);
        }
        case PeerOperation.DiscardReply(long number) -> {
          request.release();
          activity.touch(table);
          longReplies.discard(number, answer);
        }
        case PeerOperation.ExtendLease _ -> {
          request.release();
          back(answer);
        }
        case PeerOperation.OpenFeed(String name, long id) -> {
          Feed feed = observers.feed(name);
          new PeerReply(forwarded, request, answer, longReplies)
              .done(feed == null ? CommandBatch.NOT_BOUND : feed.open(node, table, id));
        }
        case PeerOperation.PollFeed(String name, long id) -> {
          Feed feed = observers.feed(name);
          TaskReply reply = new PeerReply(forwarded, request, answer, longReplies);
          if (feed == null) {
            reply.done(CommandBatch.NOT_BOUND);
          } else {
            feed.poll(node, table, id, reply::done);
          }
        }
      }
    }

    /** Resolving or cancelling a blocking command does not keep a table awake. */
    private void runBlocking(PeerOperation.Blocking operation, PeerRequest forwarded, Request request,
        Answer answer) {
      SlotJob job = jobs.find(operation);
      if (job instanceof Block park) {
        park(forwarded, park, request, answer);
        return;
      }
      TaskReply reply = new PeerReply(forwarded, request, answer, longReplies);
      if (job == null) {
        reply.done(CommandBatch.NOT_BOUND);
        return;
      }
      if (operation instanceof PeerOperation.Resolve resolve) {
        activity.resolved(forwarded.table(), forwarded.slotFrom(), () -> jobs.block(resolve.park()));
      }
      add(forwarded, request, job, reply);
    }

    private void add(PeerRequest forwarded, Request request, SlotJob job, TaskReply reply) {
      batch.add(new SlotTask(forwarded.table(), forwarded.slotFrom(), forwarded.epoch(), request, job,
          inOrder(forwarded, reply), false, forwarded.client(), Tagged.of(forwarded)));
    }

    /** A step is idempotent, so it stores no reply. Cleaning up does not keep a table awake. */
    private void addStep(PeerRequest forwarded, Request request, TransactionStep step, TaskReply reply) {
      if (!(step.message() instanceof Message.Forget || step.message() instanceof Message.Resolve)) {
        activity.touch(forwarded.table());
      }
      batch.add(
          new SlotTask(forwarded.table(), forwarded.slotFrom(), forwarded.epoch(), request, step, reply));
    }

    private void back(Answer answer) {
      if (backing.backs(node)) {
        answer.reply(Unpooled.EMPTY_BUFFER);
      } else {
        answer.refuse(PeerStatus.NOT_LEADER, 0);
      }
    }

    /** What is refused takes along what came behind it. */
    private TaskReply inOrder(PeerRequest forwarded, TaskReply reply) {
      return new TaskReply() {
        private long counted;

        @Override
        public void waits(Reply made) {
          counted = tasks.waits(forwarded.table(), made);
        }

        @Override
        public void done(Reply answered) {
          // First, because a large reply is charged again when it is held.
          tasks.answered(forwarded.table(), counted);
          reply.done(answered);
        }

        @Override
        public void refused(Verdict why) {
          reply.refused(why);
          tasks.refused(forwarded.table(), forwarded.slotFrom(), why);
        }
      };
    }

    /** At once: messages of one publisher stay in order. */
    private Reply onSession(int table, Request request) {
      if (request.command() == Command.SCRIPT || request.command() == Command.FUNCTION) {
        return scripting.answer(table, request);
      }
      try {
        return pubSub.answer(table, request);
      } catch (RefusalException refused) {
        return refused.reply();
      }
    }

    /** One table has half of the places of a connection. */
    private boolean mayPark(int table) {
      if (parked.size() < MAX_PARKED / 2) {
        return true;
      }
      return parked.size() < MAX_PARKED
          && parked.values().stream().filter(task -> task.table() == table).count() < MAX_PARKED / 2;
    }

    /** It may stay for long: it lets the connection's buffer go, and is remembered to end with the connection. */
    private void park(PeerRequest forwarded, Block park, Request request, Answer answer) {
      if (!mayPark(forwarded.table())) {
        request.release();
        answer.refuse(PeerStatus.OVERLOADED, 0);
        return;
      }
      Request copy = Block.onHeap(request);
      request.release();
      PeerReply reply = new PeerReply(forwarded, copy, answer, longReplies);
      SlotTask task = new SlotTask(forwarded.table(), forwarded.slotFrom(), forwarded.epoch(), copy, park,
          new TaskReply() {
            @Override
            public void done(Reply answered) {
              activity.unblocked(forwarded.table(), park);
              if (!Reply.NULL_ARRAY.equals(answered)) {
                activity.touch(forwarded.table());
              }
              parked.remove(park.ticket());
              reply.done(answered);
            }

            @Override
            public void refused(Verdict why) {
              activity.unblocked(forwarded.table(), park);
              parked.remove(park.ticket());
              reply.refused(why);
            }
          }, false, 0, Tagged.of(forwarded));
      parked.put(park.ticket(), task);
      activity.blocked(task.table(), task.slot(), park);
      batch.add(task);
    }

    /** Who would be answered is gone. */
    private void unparkAll() {
      List<SlotTask> ends = new ArrayList<>();
      parked.forEach((ticket, task) -> ends.add(new SlotTask(task.table(), task.slot(), task.epoch(),
          task.request(), new Unblock(ticket), IGNORED)));
      tasks.run(ends);
    }

    private @Nullable Request parse(ByteBuf bytes) {
      try {
        return parser.next(bytes);
      } catch (ProtocolException broken) {
        LOG.error("node {} forwarded a malformed request: {}", node, broken.getMessage());
        return null;
      } finally {
        if (bytes.isReadable()) {
          // It was not just one request, and the next frame is not its rest.
          parser = new RequestParser(LIMITS);
        }
        bytes.release();
      }
    }

    @Override
    public void batchEnd() {
      frames.run();
      runBatch();
    }

    private void runBatch() {
      if (!batch.isEmpty()) {
        List<SlotTask> read = batch;
        batch = new ArrayList<>();
        tasks.run(read);
      }
    }

    @Override
    public void room() {
      tasks.goOn();
    }

    @Override
    public void closed() {
      frames.discard();
      batch.forEach(this::drop);
      batch = new ArrayList<>();
      tasks.discard();
      longReplies.close();
      unparkAll();
    }

    private void drop(SlotTask task) {
      if (task.reply() instanceof ForwardedFrame.CommandReply inFrame) {
        inFrame.end();
        return;
      }
      if (task.job() instanceof Block park) {
        activity.unblocked(task.table(), park);
      }
      parked.values().remove(task);
      task.request().release();
    }
  }

  private final class PeerReply implements TaskReply {
    private final PeerRequest forwarded;
    private final Request request;
    private final PeerService.Answer answer;
    private final PeerLongReplies longReplies;

    PeerReply(PeerRequest forwarded, Request request, PeerService.Answer answer,
        PeerLongReplies longReplies) {
      this.forwarded = forwarded;
      this.request = request;
      this.answer = answer;
      this.longReplies = longReplies;
    }

    @Override
    public void done(Reply made) {
      request.release();
      if (isUnconfirmed(leadership, forwarded, made)) {
        answer.refuse(PeerStatus.UNCONFIRMED, 0);
        return;
      }
      if (ReplySize.isShort(made)) {
        answer.reply(made, forwarded.protocol());
        return;
      }
      Command command = request.command();
      Reply reply = command != null && goesToClient(command)
          ? held.holdIfLarge(forwarded, command, made)
          : made;
      if (reply instanceof Reply.InPieces(PieceSource source)) {
        longReplies.begin(source, forwarded.protocol(), answer);
        return;
      }
      ByteBuf bytes = encoded(reply);
      if (bytes == null) {
        answer.refuse(PeerStatus.TROUBLE, 0);
      } else {
        answer.reply(bytes);
      }
    }

    /** A gateway reads the replies of transactions and of the parts of a split command, and so needs them whole. */
    private boolean goesToClient(Command command) {
      return forwarded.client() != 0
          && (command.scope() == Scope.KEY || command == Command.PKRUNAS || command == Command.KEYS)
          && (command.support() != Support.SPLIT || hasOneSlot.test(forwarded.table()));
    }

    /** Null: there is no memory for it. */
    private @Nullable ByteBuf encoded(Reply reply) {
      ByteBuf bytes = null;
      try {
        bytes = ByteBufAllocator.DEFAULT.buffer((int) Math.min(ReplySize.of(reply), Integer.MAX_VALUE - 8));
        ReplyEncoder.write(reply, forwarded.protocol(), bytes);
        return bytes;
      } catch (OutOfMemoryError full) {
        // Netty's own bound of memory outside the heap, not the machine's.
        LOG.warn("no memory for the reply to another node's request: {}", full.getMessage());
        if (bytes == null) {
          reply.release();
        } else {
          bytes.release();
        }
        return null;
      }
    }

    @Override
    public void refused(Verdict why) {
      request.release();
      answer.refuse(switch (why) {
        case WRONG_EPOCH -> PeerStatus.WRONG_EPOCH;
        case NOT_LEADER -> PeerStatus.NOT_LEADER;
        case UNKNOWN_TABLE -> PeerStatus.UNKNOWN_TABLE;
        case LEADS -> PeerStatus.TROUBLE;
      }, leadership.epoch(forwarded.table(), forwarded.slotFrom()));
    }
  }
}
