package io.pika.node.server;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.node.coordinator.Coordinator;
import io.pika.node.coordinator.Environment;
import io.pika.node.coordinator.KeyTransfers;
import io.pika.node.coordinator.OnePhaseCommit;
import io.pika.node.coordinator.Procedure;
import io.pika.node.coordinator.Recovery;
import io.pika.node.coordinator.RecoveryLoop;
import io.pika.node.coordinator.ReplayHome;
import io.pika.node.coordinator.RequestBudget;
import io.pika.node.coordinator.RunLength;
import io.pika.node.coordinator.Submission;
import io.pika.node.coordinator.TransactionStats;
import io.pika.node.coordinator.transport.CrossTableRelay;
import io.pika.node.coordinator.transport.ForwardedTransactions;
import io.pika.node.coordinator.transport.NodeTransport;
import io.pika.node.coordinator.transport.Relay;
import io.pika.node.coordinator.transport.TransactionFrames;
import io.pika.node.engine.background.UnfinishedTransactions;
import io.pika.node.engine.executor.Workers;
import io.pika.node.engine.task.Block;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.idle.TableActivity;
import io.pika.node.isolation.WorkerShares;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.local.CommandBatch;
import io.pika.node.server.local.LoneTask;
import io.pika.node.server.local.SlotJobs;
import io.pika.node.server.spi.ServerParts;
import io.pika.node.server.stats.Statistics;
import io.pika.node.settings.NodeSettings;
import io.pika.node.transaction.keyspace.TransactionMemory;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.peer.PeerService;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.ReplySink;
import io.pika.proxy.routing.Router;
import java.nio.BufferUnderflowException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Wires a node's coordinator and recovery, and decides on which node a client's transaction runs. */
final class CrossSlotTransactions implements AutoCloseable {
  private static final long TIMEOUT_MS = 30_000;
  /** Most of their time is spent waiting for participants. One table may use half, as in every pool of workers. */
  private static final int THREADS = 128;
  private static final int TENANT_THREADS = 16;

  private static final int MAX_WAITING = 32_768;
  private static final int HEAP_SHARE = 4;

  private final ServerParts parts;
  private final SlotJobs jobs;
  private final Router router;
  private final TableActivity activity;
  private final Statistics statistics;
  private final TransactionStats stats = new TransactionStats();
  private final WorkerShares shares;
  private final Relay relay;
  private final Coordinator coordinator;
  private final @Nullable OnePhaseCommit onePhase;
  private final KeyTransfers transfers;
  private final List<RecoveryLoop> recovery;
  private final Workers shortRuns = new Workers("transactions", THREADS, MAX_WAITING);
  private final Workers tenantRuns = new Workers("tenant-transactions", TENANT_THREADS, MAX_WAITING);
  private final Workers longRuns;
  private final RequestBudget requests = new RequestBudget(Runtime.getRuntime().maxMemory() / HEAP_SHARE / 2);

  CrossSlotTransactions(ServerParts parts, SlotJobs jobs, Router router, TableActivity activity,
      Statistics statistics) {
    this.parts = parts;
    this.jobs = jobs;
    this.router = router;
    this.activity = activity;
    this.statistics = statistics;
    this.shares = new WorkerShares(parts.topology());
    this.relay = new Relay(parts.topology(), parts.upstream());
    this.longRuns = new Workers("long-transactions",
        parts.engine().executor().map(executor -> executor.workers().threads()).orElse(0), MAX_WAITING);
    List.of(tenantRuns, longRuns).forEach(workers -> workers.shareBy(shares::shareOf));
    Environment node = new Environment(parts.self(), parts.topology(),
        new NodeTransport(parts.self(), this::runLocally, parts.upstream(), relay), parts.timer(),
        parts.clock(), stats);
    TransactionMemory memory = new TransactionMemory(Runtime.getRuntime().maxMemory() / HEAP_SHARE);
    this.coordinator = new Coordinator(node, this::offer, memory, parts.random().nextLong());
    this.onePhase = parts.engine().executor()
        .map(executor -> new OnePhaseCommit(node, executor.severalSlots(), memory, this::offer)).orElse(null);
    this.transfers = new KeyTransfers(node, memory, parts.random().nextLong());
    this.recovery = parts.engine().executor().stream()
        .map(executor -> new RecoveryLoop(new UnfinishedTransactions(executor), new Recovery(node))).toList();
  }

  private void runLocally(SlotTask task) {
    LoneTask.run(parts.engine(), task, () -> {});
  }

  private boolean offer(int table, RunLength length, Runnable attempt) {
    Workers workers = switch (length) {
      case SHORT -> shares.isConfined(table) ? tenantRuns : shortRuns;
      case LONG -> longRuns;
    };
    return workers.offer(table, attempt);
  }

  /** Takes over the request, and does not block. */
  void submit(Table table, Request request, int protocol, ReplySink client) {
    statistics.of(table.id()).crossSlotTransactions.increment();
    ReplySink sink = requests.admit(request, client);
    if (sink == null) {
      request.release();
      return;
    }
    Request transaction = Block.onHeap(request);
    request.release();
    Procedure procedure = table.isServerless() || onePhase == null ? null : parse(transaction);
    CompletableFuture<?> earlier = client instanceof PendingReply place
        ? place.earlierTransactions()
        : Submission.NOTHING_EARLIER;
    if (procedure != null && !isAllOnAnotherNode(table, procedure)) {
      coordinate(table.id(), procedure, TIMEOUT_MS, null, sink, earlier);
    } else {
      long workMs = procedure == null ? 0 : TIMEOUT_MS;
      var _ = earlier.thenRun(
          () -> Thread.ofVirtual().start(() -> sink.reply(forward(table, transaction, protocol, workMs))));
    }
  }

  /** A script may use any key of its table. */
  private boolean isAllOnAnotherNode(Table table, Procedure procedure) {
    int home = onePhase == null ? SlotRange.NO_LEADER : onePhase.home(table, procedure);
    return home != SlotRange.NO_LEADER && home != parts.self()
        && (procedure.script() == 0 || table.ranges().stream().allMatch(range -> range.leader() == home));
  }

  /** The leader of the first key coordinates: a gateway runs no tenant's scripts, and a node with all slots needs no messages. */
  private Reply forward(Table table, Request transaction, int protocol, long workMs) {
    Procedure procedure = parse(transaction);
    if (procedure == null) {
      return CommandBatch.NOT_BOUND;
    }
    byte[] key = procedure.keys().isEmpty() ? new byte[0] : procedure.keys().getFirst();
    return router.callLeader(table, key, TransactionFrames.run(transaction), protocol, workMs);
  }

  private void coordinateForwarded(int table, Request transaction, long timeoutMs, @Nullable ReplayHome home,
      ReplySink gateway) {
    ReplySink sink = requests.admit(transaction, gateway);
    if (sink != null) {
      coordinate(table, parse(transaction), timeoutMs, home, sink, Submission.NOTHING_EARLIER);
    }
  }

  private void coordinate(int table, @Nullable Procedure procedure, long timeoutMs, @Nullable ReplayHome home,
      ReplySink sink, CompletableFuture<?> earlier) {
    if (procedure == null) {
      sink.reply(CommandBatch.NOT_BOUND);
      return;
    }
    activity.touch(table);
    long luaMs = parts.settings().get(NodeSettings.LUA_TIME_LIMIT);
    // A serverless request waits for a new writer for as long as for a wake.
    long leaderMs = home == null
        ? Math.min(timeoutMs, parts.settings().get(NodeSettings.REQUEST_TIMEOUT).toMillis())
        : timeoutMs;
    Submission.Timeouts timeouts = new Submission.Timeouts(timeoutMs, leaderMs,
        shares.isConfined(table) ? luaMs : Math.max(luaMs, TIMEOUT_MS));
    Submission submission = new Submission(table, procedure, timeouts, home, sink, earlier);
    if (onePhase == null) {
      coordinator.submit(submission);
    } else {
      onePhase.submit(submission, coordinator::submit);
    }
  }

  private @Nullable Procedure parse(Request transaction) {
    try {
      return Procedure.parse(transaction, jobs::handler);
    } catch (IllegalArgumentException | IndexOutOfBoundsException | BufferUnderflowException notOnKeys) {
      return null;
    }
  }

  PeerService around(PeerService service) {
    return new ForwardedTransactions(service, parts.leadership(), this::runLocally, this::coordinateForwarded,
        relay);
  }

  KeyTransfers transfers() {
    return transfers;
  }

  CrossTableRelay crossTableRelay(Activator activator) {
    return new CrossTableRelay(parts.topology(), relay, table -> activator.hold(table, _ -> {}),
        () -> parts.barrier().await(parts.settings().get(NodeSettings.REQUEST_TIMEOUT)));
  }

  MeterBinder metrics() {
    return stats;
  }

  void start() {
    recovery.forEach(RecoveryLoop::start);
  }

  @Override
  public void close() {
    recovery.forEach(RecoveryLoop::close);
    List.of(shortRuns, tenantRuns, longRuns).forEach(Workers::close);
  }
}
