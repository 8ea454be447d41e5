package io.pika.node.server.connection;

import io.pika.core.memory.TenantMemory;
import io.pika.core.time.TimeoutClock;
import io.pika.node.fairness.CommandWindow;
import io.pika.node.notification.pubsub.Subscriptions;
import io.pika.node.server.stats.SlowLog;
import io.pika.node.server.stats.Statistics;
import io.pika.node.server.stats.StatsBatch;
import io.pika.node.settings.OutputLimit;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Command;
import io.pika.proxy.protocol.Flag;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.protocol.RequestLimits;
import java.time.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;

/** What all client connections share: registries, limits as the settings say now, clocks. Any thread. */
public final class ServerContext {
  /** Requests under way at which reading stops. */
  private static final int MAX_PENDING = 2_048;
  /** A request that waits in the socket has no deadline yet, so it cannot time out behind the others. */
  private static final int MAX_PENDING_UNDER_OVERLOAD = 64;

  private final ClientConnections connections;
  private final Statistics statistics;
  private final SlowLog slowLog;
  private final TenantMemory memory;
  private final CommandWindow window = new CommandWindow();
  private final Subscriptions subscriptions;
  private final Dispatcher dispatcher;
  private final EventLoopBatcher turns;
  private final LongSupplier nanoTime;
  private final Clock clock;
  private final PeerTimer timer;
  private volatile Limits limits;

  /**
   * Limits of one connection.
   *
   * @param queryBufferBytes of unanswered requests
   * @param output of replies that are not fetched
   * @param messages of messages that a subscriber does not fetch
   * @param idleSeconds 0: none
   * @param longReply how long a client may take nothing more of a long reply
   */
  public record Limits(RequestLimits request, long queryBufferBytes, OutputLimit output,
      OutputLimit messages, int idleSeconds, Duration longReply) {}

  public ServerContext(ClientConnections connections, Statistics statistics, SlowLog slowLog,
      TenantMemory memory, Subscriptions subscriptions,
      Dispatcher dispatcher, EventLoopBatcher turns, Limits limits, Clock clock, LongSupplier nanoTime,
      PeerTimer timer) {
    this.connections = connections;
    this.statistics = statistics;
    this.slowLog = slowLog;
    this.memory = memory;
    this.subscriptions = subscriptions;
    this.dispatcher = dispatcher;
    this.turns = turns;
    this.limits = limits;
    this.clock = clock;
    this.nanoTime = nanoTime;
    this.timer = timer;
  }

  /** Whether a connection with this many unanswered requests may dispatch another. A hot path. */
  boolean admitsMoreThan(int pending) {
    return pending < MAX_PENDING_UNDER_OVERLOAD
        || (pending < MAX_PENDING && timer.extensionMs() < TimeoutClock.OVERLOAD_MS);
  }

  /** Counts a command that has been answered, and remembers it if it was slow. A hot path. */
  void observe(ClientConnection connection, PendingReply pending, Reply reply, StatsBatch tally) {
    Command command = pending.request().command();
    String code = reply.errorCode();
    if (code != null) {
      statistics.error(pending.table(), code);
      if (code.equals("IOERR")) {
        connection.streaks().colocated.stop();
      }
    }
    if (command == null) {
      return;
    }
    long micros = pending.isBlocking() ? 0 : tally.micros(pending.startedNanos());
    if (pending.isBlocking()) {
      // Commands pipelined behind it are timed from now.
      connection.progressed();
    }
    tally.ran(pending.table(), command, micros);
    if (code != null) {
      statistics.failed(pending.table(), command);
    }
    if (isSlow(micros) && !command.has(Flag.BLOCKING) && !mayHoldAPassword(command)) {
      noteSlow(connection, pending.table(), pending.request(), micros);
    }
  }

  StatsBatch newTally() {
    return new StatsBatch(statistics, nanoTime);
  }

  boolean isSlow(long micros) {
    return slowLog.isSlow(micros);
  }

  void noteSlow(ClientConnection connection, int table, Request request, long micros) {
    slowLog.add(table, request, micros, clock.millis(), connection.address(), connection.session().name());
  }

  private static boolean mayHoldAPassword(Command command) {
    return command == Command.AUTH || command == Command.HELLO || command == Command.ACL
        || command.has(Flag.SKIP_SLOWLOG);
  }

  public ClientConnections connections() {
    return connections;
  }

  Statistics statistics() {
    return statistics;
  }

  public TenantMemory memory() {
    return memory;
  }

  CommandWindow window() {
    return window;
  }

  Subscriptions subscriptions() {
    return subscriptions;
  }

  public Dispatcher dispatcher() {
    return dispatcher;
  }

  EventLoopBatcher turns() {
    return turns;
  }

  LongSupplier nanoTime() {
    return nanoTime;
  }

  Limits limits() {
    return limits;
  }

  public void limits(Limits newLimits) {
    limits = newLimits;
  }
}
