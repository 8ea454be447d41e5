package io.pika.node.server.connection;

import io.netty.buffer.ByteBuf;
import io.pika.core.model.Table;
import io.pika.node.command.args.OtherDatabase;
import io.pika.node.engine.task.Block;
import io.pika.node.gateway.readrouting.ReadOrder;
import io.pika.node.gateway.readrouting.ReplicaRouter;
import io.pika.node.quota.ConnectionMeter;
import io.pika.node.server.auth.CommandChecks;
import io.pika.node.server.session.ClientPauses;
import io.pika.node.server.session.Session;
import io.pika.node.server.stats.Counters;
import io.pika.node.server.stats.Statistics;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.CommandSpec;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.Scope;
import io.pika.proxy.protocol.StreakRequests;
import io.pika.proxy.protocol.SubCommand;
import io.pika.proxy.protocol.Support;
import io.pika.proxy.routing.Router;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes each request of a connection through the checks to the place where its command runs: on the session, in one
 * slot, cut into several, or over the whole table. Runs on the connections' event loops.
 */
public final class Dispatcher {
  private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);
  /** They have one key, wait for nothing and leave the session as it is: what holds for one of them in a session holds for all. */
  private static final Set<Command> PLAIN = plainCommands();
  private static final Reply.Err FAILED = Reply
      .error("ERR internal error, see the node's log");

  /** What the connection does after a request was offered. */
  enum Next {
    GO_ON,
    /** The same, and those that have been read behind it may {@link Dispatcher#follow}, until one does not. */
    FOLLOW,
    /** The request was taken; the next one waits for its reply. */
    WAIT,
    /** The request was not taken: offer it again when all before it have been answered. */
    WHEN_ALL_ANSWERED,
    /** The request was not taken: the table is paused, offer it again in a while. */
    WHEN_NOT_PAUSED,
    /** The request was not taken: offer it again when the pause of the rate limit is over. */
    WHEN_ADMITTED,
    /** The request was not taken: offer it again when its {@link WakeOrder} turn has come. */
    IN_ITS_TURN,
    /** The request was taken and was the last one. */
    CLOSE
  }

  /** Where commands on keys go: all of a session's, in order. */
  public interface KeyCommands {
    /** @param reply has its own hold on the request */
    void run(ClientConnection connection, Request request, PendingReply reply);

    /** What a frame carries for a request that has passed the checks, with a hold of its own. Null if it must be routed alone. */
    @Nullable
    Request inFrame(ClientConnection connection, Table table, Request request);
  }

  private final CommandChecks checks;
  private final ClientPauses pauses;
  private final Statistics statistics;
  private final KeyCommands keys;
  private final Transactions transactions;
  private final BlockingDispatcher waiting;
  private final BooleanSupplier messagesBusy;
  private final IntPredicate keyEventsOn;
  private final Observers observers;
  private final ReadSplitter splitter;
  private final TableSwitches switches;
  private final WakeOrder order;
  private final Map<Command, SessionHandler> handlers = new EnumMap<>(Command.class);

  /** @param messagesBusy whether a publisher should wait for the answers to what it has published before */
  public Dispatcher(CommandChecks checks, ClientPauses pauses, Statistics statistics, KeyCommands keys,
      Transactions transactions, BlockingDispatcher waiting, BooleanSupplier messagesBusy,
      IntPredicate keyEventsOn, Observers observers, ReplicaRouter replicas, TableSwitches switches,
      WakeOrder order) {
    this.switches = switches;
    this.order = order;
    this.splitter = new ReadSplitter(replicas, this::runNow);
    this.observers = observers;
    this.keyEventsOn = keyEventsOn;
    this.checks = checks;
    this.pauses = pauses;
    this.statistics = statistics;
    this.keys = keys;
    this.messagesBusy = messagesBusy;
    this.transactions = transactions;
    this.waiting = waiting;
    handlers.put(Command.PKCONSISTENCY, ReadSplitter::configure);
    handlers.put(Command.PKCOST,
        (connection, _, reply) -> reply.complete(Reply.of(connection.replies().meter().lastCost())));
  }

  private static Set<Command> plainCommands() {
    Set<Command> plain = EnumSet.allOf(Command.class);
    plain.removeIf(command -> command.scope() != Scope.KEY || command.support() != Support.SERVED
        || command.onlyKey() == 0 || command.has(Flag.BLOCKING) || command.has(Flag.LEVEL_2)
        || command.has(Flag.LEVEL_4) || !command.subCommands().isEmpty());
    return plain;
  }

  /** Binds a command of {@link Scope#SESSION}. */
  public Dispatcher on(Command command, SessionHandler handler) {
    if (command.scope() != Scope.SESSION || handlers.put(command, handler) != null) {
      throw new IllegalStateException(
          command.redisName() + " is bound twice, or does not run on the session");
    }
    return this;
  }

  Set<Command> bound() {
    return handlers.keySet();
  }

  /** Whether the session may use its table; until then its requests are short. */
  public boolean admits(Session session) {
    return checks.admits(session);
  }

  /** The session's table, if its commands may run as streaks, past everything here; else null. */
  @Nullable
  Table tableOfStreaks(Session session, ByteBuf input) {
    Table table = keyEventsOn.test(session.table()) ? null : tableOfFrames(session);
    return table != null && ReadSplitter.usesReplicas(session, table) && StreakRequests.beginsWithRead(input)
        ? null
        : table;
  }

  /** The same for the frames of a serverless table, whose writer can send keyspace events. */
  @Nullable
  Table tableOfFrames(Session session) {
    Table table = session.sendsReplies() && !observers.watch(session) && !pauses.holds(session.table(), true)
        ? checks.tableIfUnchecked(session)
        : null;
    return table != null && order.isClear(table) ? table : null;
  }

  /** See {@link KeyCommands#inFrame}. A request that any check might refuse is left to {@link #dispatch}. */
  @Nullable
  Request inFrame(ClientConnection connection, Table table, Request request) {
    return passesChecks(connection.session(), request) ? keys.inFrame(connection, table, request) : null;
  }

  /** The rule for {@link #inFrame} and {@link #follow}: the request runs in one slot, does not block, and no check could refuse it. */
  private boolean passesChecks(Session session, Request request) {
    Command command = request.command();
    SubCommand subCommand = request.subCommand();
    if (command == null || command.scope() != Scope.KEY
        || (subCommand == null && !command.subCommands().isEmpty())) {
      return false;
    }
    CommandSpec row = subCommand == null ? command.spec() : subCommand.spec();
    return row.scope() == Scope.KEY && row.support() != Support.REFUSED && !row.has(Flag.BLOCKING)
        && row.hasArity(request.size()) && checks.surelyPermits(session, request);
  }

  StreakRequests.Filter fastPathFilter(Session session) {
    return checks.fastPathFilter(session);
  }

  /**
  * Takes a request that was read together with one that had {@link Next#FOLLOW}, without checking again what that one has passed.
  * Whatever has changed meanwhile, such as a password, did so after both were sent. A hot path.
  *
  * @return false: it was not taken, and is for {@link #dispatch}
  */
  boolean follow(ClientConnection connection, Request request) {
    Command command = request.command();
    if (command == null || !PLAIN.contains(command) || !passesChecks(connection.session(), request)
        || hasOtherSlots(connection) || needsTurn(connection) || hasLostTable(connection)) {
      return false;
    }
    ConnectionMeter meter = connection.replies().meter();
    if (meter.isOverStorageQuota()
        || meter.admit(command, request.rawLength()) != ConnectionMeter.Verdict.RUN) {
      return false;
    }
    ReadOrder.Target target = splitter.target(connection, request);
    if (target == ReadOrder.Target.WAIT) {
      return false;
    }
    connection.session().ran(command, null);
    splitter.run(target, connection, request, connection.expectReply(request).prepaid(meter.takePrepaid()));
    return true;
  }

  Next dispatch(ClientConnection connection, Request request) {
    if (connection.replies().isBehindBarrier() && !connection.replies().window.hasRoom()) {
      return Next.WHEN_ALL_ANSWERED;
    }
    Session session = connection.session();
    if (hasLostTable(connection)) {
      connection.followTable();
    }
    ConnectionMeter meter = connection.replies().meter();
    if (!meter.prepare()) {
      return Next.WHEN_ADMITTED;
    }
    int table = session.table();
    Reply.Err refusal = checks.refusal(session, request);
    if (session.table() != table || (refusal != null && connection.followTable())) {
      // The session is on another table now, whose meter and quotas apply to this request.
      return Next.WHEN_ALL_ANSWERED;
    }
    if (refusal == null && meter.isOverStorageQuota() && StorageQuota.refuses(session, request)) {
      refusal = meter.refuseForStorage();
    }
    Command command = request.command();
    if (refusal != null || command == null) {
      reject(connection, request,
          transactions.rejected(session, command, refusal == null ? FAILED : refusal));
      return Next.GO_ON;
    }
    if (isHeldByPause(session, request, command) || checks.awaitsDatabase(session, request)) {
      return Next.WHEN_NOT_PAUSED;
    }
    return switch (meter.admit(command, request.rawLength())) {
      case RUN -> take(connection, request, command);
      case WAIT -> Next.WHEN_ADMITTED;
      case REFUSE -> {
        reject(connection, request, transactions.rejected(session, command, meter.refuse()));
        yield Next.GO_ON;
      }
    };
  }

  /** Queues or runs a request that has passed the checks and quotas, unless it must wait for earlier replies. */
  private Next take(ClientConnection connection, Request request, Command command) {
    Session session = connection.session();
    ConnectionMeter meter = connection.replies().meter();
    if (Transactions.queues(session, command)) {
      connection.expectReply(request).prepaid(meter.takePrepaid())
          .complete(transactions.queue(connection, request, command));
      return Next.GO_ON;
    }
    boolean overSlots = Router.isBarrier(command) || command.has(Flag.ALL_SLOTS)
        || Transactions.searches(session, command)
        || Router.isOverSeveralSlots(connection.table(), request);
    boolean alone = command.has(Flag.ALONE) || command.has(Flag.SWITCHES) || OtherDatabase.isNamedBy(request)
        || BlockingDispatcher.mayWait(request) || Observers.starts(request);
    boolean mayCrossSlots = !alone && transactions.mayCrossSlots(connection, request);
    Supplier<@Nullable BitSet> slots = mayCrossSlots ? Transactions.slotsOf(connection, request) : null;
    if (mustAwaitEarlier(connection.replies(), command, slots)) {
      return Next.WHEN_ALL_ANSWERED;
    }
    if (alone && !connection.replies().isEmpty() || overSlots && connection.replies().isUnsettled()
        || publishes(command) && mustWait(connection)
        || hasOtherSlots(connection)) {
      return Next.WHEN_ALL_ANSWERED;
    }
    Next held = connection.turn != null || needsTurn(connection)
        ? awaitTurn(connection, request, command)
        : null;
    if (held != null) {
      return held;
    }
    ReadOrder.Target target = splitter.target(connection, request);
    if (target == ReadOrder.Target.WAIT) {
      return Next.WHEN_ALL_ANSWERED;
    }
    boolean waits = alone || Transactions.isAlone(session, command);
    connection.session().ran(command, request.subCommand());
    Request taken = BlockingDispatcher.mayWait(request) || command == Command.PKCHANGES
        ? detach(request)
        : request;
    PendingReply reply = connection.expectReply(taken).prepaid(meter.takePrepaid());
    if (mayCrossSlots) {
      setBarrier(connection);
      reply.transaction(connection.replies().window.nextPlace());
    }
    boolean observed = observers.watch(session);
    if (observed) {
      observers.observe(connection, taken);
    }
    splitter.run(target, connection, taken, reply);
    if (slots != null && reply.reply() == null) {
      connection.replies().window.addRunning(slots.get());
    } else if (slots != null) {
      connection.replies().window.addFinished();
    }
    if (command == Command.QUIT) {
      return Next.CLOSE;
    }
    if (PLAIN.contains(command) && !observed && session.past() == null
        && !pauses.holds(session.table(), true)) {
      return Next.FOLLOW;
    }
    return waits || overSlots && !connection.replies().isSettledBy(reply) ? Next.WAIT : Next.GO_ON;
  }

  /** @param slots null unless the request may be a cross-slot transaction */
  private static boolean mustAwaitEarlier(ReplyQueue replies, Command command,
      @Nullable Supplier<@Nullable BitSet> slots) {
    if (!replies.isBehindBarrier()) {
      return slots != null && !replies.isAllAnswered();
    }
    return slots == null ? command != Command.MULTI : !replies.window.admits(slots);
  }

  /** Unlike {@link Next#WAIT}, this costs nothing unless the client has sent more. A serverless table replays one transaction at a time. */
  private static void setBarrier(ClientConnection connection) {
    ReplyQueue replies = connection.replies();
    Table table = connection.table();
    if (table == null || table.isServerless()) {
      replies.window.close();
    } else if (!replies.isBehindBarrier()) {
      replies.window.open();
    }
    replies.setBarrier();
  }

  private boolean needsTurn(ClientConnection connection) {
    Table table = connection.table();
    return table != null && !order.isClear(table);
  }

  /** Null if the request can run now. */
  private @Nullable Next awaitTurn(ClientConnection connection, Request request, Command command) {
    Table table = connection.table();
    boolean usesKeys = command.scope() != Scope.SESSION || command.has(Flag.WAKES)
        || (command == Command.EXEC && Transactions.runsInSlot(connection.session()))
        || Transactions.searches(connection.session(), command);
    if (connection.turn == null && table != null && usesKeys) {
      connection.turn = order.enter(connection, table, request);
    }
    WakeOrder.Turn turn = connection.turn;
    if (turn != null && !turn.ready().isDone()) {
      return Next.IN_ITS_TURN;
    }
    Reply.Err failure = turn == null ? null : turn.failure();
    if (failure == null) {
      return null;
    }
    reject(connection, request, transactions.rejected(connection.session(), command, failure));
    return Next.GO_ON;
  }

  private static boolean hasLostTable(ClientConnection connection) {
    Table table = connection.table();
    return table != null && connection.session().hasLost(table);
  }

  TableSwitches switches() {
    return switches;
  }

  /** After {@link RouteErrors#SWITCHED}. The request has passed the checks, which a restore does not change. */
  void runAgain(ClientConnection connection, PendingReply reply) {
    connection.followTable();
    reply.moveTo(connection.session().table());
    Runnable special = reply.afterSwitch();
    if (special == null) {
      runNow(connection, reply.request(), reply);
    } else {
      special.run();
    }
  }

  /** A blocked request must not pin its read buffer, which may be far larger and is no longer counted. */
  private static Request detach(Request request) {
    try {
      return Block.onHeap(request);
    } finally {
      request.release();
    }
  }

  /** Runs a request that has passed the checks; whatever goes wrong is its reply. */
  public void runNow(ClientConnection connection, Request request, PendingReply reply) {
    Command command = request.command();
    if (command == null) {
      throw new IllegalArgumentException("an unknown command does not pass the checks");
    }
    try {
      if (hasLostTable(connection)) {
        connection.followTable();
      }
      run(connection, command, request, reply);
    } catch (RefusalException refused) {
      reply.complete(refused.reply());
    } catch (RuntimeException bug) {
      LOG.error("{} failed", command.redisName(), bug);
      reply.complete(FAILED);
    } catch (OutOfMemoryError full) {
      connection.cut();
      if (reply.reply() == null) {
        reply.complete(FAILED);
      }
      throw full;
    }
  }

  private static boolean publishes(Command command) {
    return command.has(Flag.PUBSUBS) && command.has(Flag.MAY_REPLICATE);
  }

  /** Whoever gets a message sees what its publisher has written before it. */
  private boolean mustWait(ClientConnection publisher) {
    return publisher.hasUnansweredCommands() || !publisher.replies().isEmpty() && messagesBusy.getAsBoolean();
  }

  /** The table has got more slots while requests are under way: one for the same key may go elsewhere now, and would overtake them. */
  private static boolean hasOtherSlots(ClientConnection connection) {
    Table table = connection.table();
    Session session = connection.session();
    if (table == null || table.partitionVersion() == session.routedSlots()) {
      return false;
    }
    if (!connection.replies().isEmpty()) {
      return true;
    }
    session.routesBy(table.partitionVersion());
    return false;
  }

  /** Logging in and what ends a pause is never held. */
  private boolean isHeldByPause(Session session, Request request, Command command) {
    boolean write = request.mayWrite() || command == Command.EXEC && Transactions.mayWrite(session);
    boolean never = command.has(Flag.SWITCHES) || command.has(Flag.UNPAUSED);
    return !never && pauses.holds(session.table(), write);
  }

  private void reject(ClientConnection connection, Request request, Reply.Err refusal) {
    Command command = request.command();
    Counters table = statistics.of(connection.session().table());
    if (command != null) {
      statistics.node().rejected(command);
      table.rejected(command);
    }
    connection.replies().meter().rejected();
    connection.expectReply(request).complete(refusal);
  }

  private void run(ClientConnection connection, Command command, Request request, PendingReply reply) {
    switch (command.scope()) {
      case KEY, TABLE -> {
        if (BlockingDispatcher.mayWait(request)) {
          waiting.run(connection, request, reply);
        } else {
          keys.run(connection, request, reply);
        }
      }
      case SESSION -> {
        SessionHandler handler = handlers.get(command);
        if (handler == null) {
          throw new IllegalStateException("no handler is bound to " + command.redisName());
        }
        handler.run(connection, request, reply);
      }
    }
  }
}
