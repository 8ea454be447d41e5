package io.pika.manager.control;

import io.pika.core.meta.MetadataException;
import io.pika.core.model.NodeRole;
import io.pika.core.model.SlotRange;
import io.pika.manager.control.usage.Metering;
import io.pika.manager.control.usage.UsageSettings;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.plan.Failover;
import io.pika.manager.plan.NodeLifecycle;
import io.pika.manager.plan.Plan;
import io.pika.manager.plan.Planner;
import io.pika.manager.plan.RaftReports;
import io.pika.manager.plan.serverless.NodeStatus;
import io.pika.manager.state.Change;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.Draft;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.rules.Decider;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one loop of a term: takes requests and planned steps, decides them, writes what comes of them in as few
 * transactions as fit, and only then changes the state, tells the nodes and answers. Requests may be handed in by
 * any thread; all the rest happens on the thread that runs the loop.
 */
public final class Controller {
  private static final Logger LOG = LoggerFactory.getLogger(Controller.class);
  /** For who keeps logs longer than the store keeps entries. */
  private static final Logger AUDIT = LoggerFactory.getLogger("audit");
  private static final int QUEUED_REQUESTS = 4096;
  /** A transaction is written before one more decision could make it too big. */
  private static final int FULL_DRAFT = StateStore.MAX_CHANGES - 8;
  private static final long FULL_DRAFT_BYTES = 256 << 10;
  /** Steps of one plan; the rest is planned again, so that requests do not wait for long. */
  private static final int STEPS_A_PASS = 256;
  private static final long TICK_MS = 100;
  /** Shorter than the silence that the failure detector accepts beyond {@link #PUNCTUAL_MS}, so that no failover starts later. */
  private static final long RESTING_TICK_MS = 500;
  private static final long PUNCTUAL_MS = 750;
  private static final long REST_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long TROUBLE_PAUSE_MS = 1000;

  private final ClusterState state;
  private final StateStore store;
  private final Nodes nodes;
  private final Withdrawals withdrawals;
  private final TwinOrders twins;
  private final ServerlessControl serverless;
  private final Planner.Rules rules;
  private final Metering metering;
  private final LongSupplier nowMs;
  private final ArrayBlockingQueue<Submission> queue = new ArrayBlockingQueue<>(QUEUED_REQUESTS);
  private final Semaphore work = new Semaphore(0);
  private final ReentrantLock jobsLock = new ReentrantLock();
  private final Condition jobsChanged = jobsLock.newCondition();
  private volatile Map<Long, String> waiting = Map.of();
  private volatile Failover.Outcome failover = Failover.Outcome.NOTHING;
  /** Topology version that the last look at all tables was made by; used by the loop only. */
  private long failoverVersion = -1;
  /** This term has written itself into the eras; used by the loop only. */
  private boolean hasEra;
  private volatile boolean stopped;

  /** @param done completed with the decision when it is durable, or with a MetadataException */
  private record Submission(Request request, CompletableFuture<Decision> done) {}

  private record Decided(Submission submission, Decision decision) {}

  /** What goes to nodes and comes from them, and what people say about it. */
  public record Nodes(TopologyFeed feed, NodeReports reports, NodeOrders orders, Overrides overrides) {}

  public Controller(ClusterState state, StateStore store, Nodes nodes, Planner.Rules rules,
      LongSupplier nowMs) {
    this(state, store, nodes, rules, ServerlessControl.Options.DEFAULT, nowMs);
  }

  public Controller(ClusterState state, StateStore store, Nodes nodes, Planner.Rules rules,
      ServerlessControl.Options options, LongSupplier nowMs) {
    this(state, store, nodes, rules, options, UsageSettings.defaults(), nowMs);
  }

  Controller(ClusterState state, StateStore store, Nodes nodes, Planner.Rules rules,
      ServerlessControl.Options options, Metering.Options usage, LongSupplier nowMs) {
    this.metering = new Metering(new Metering.Sources(state, store.metadata(), store.guard(),
        nodes.reports().activities()::storedBytes, nowMs, nodes.reports()::nowNanos), usage);
    this.state = state;
    this.store = store;
    this.nodes = nodes;
    this.withdrawals = new Withdrawals(nodes.reports(), nodes.orders());
    this.twins = new TwinOrders(nodes.orders(), nodes.reports()::nowNanos, this::wake);
    this.serverless = new ServerlessControl(state, nodes.reports(), nodes.orders(), options);
    this.rules = rules;
    this.nowMs = nowMs;
  }

  /** Hands in a request. Refused at once when too many wait already. */
  public CompletableFuture<Decision> submit(Request request) {
    CompletableFuture<Decision> done = new CompletableFuture<>();
    if (stopped) {
      done.completeExceptionally(over());
    } else if (queue.offer(new Submission(request, done))) {
      work.release();
      if (stopped) {
        refuseQueued();
      }
    } else {
      done.complete(new Decision.Rejected(new Refusal(Refusal.Kind.UNAVAILABLE, "busy",
          "the manager has " + QUEUED_REQUESTS + " requests waiting", "try again in a second")));
    }
    return done;
  }

  /** What an order would be answered with now; nothing is changed. Any thread may ask. */
  public Decision tryOut(JobRequest order) {
    return decide(new Draft(state), order);
  }

  private Decision decide(Draft draft, Request request) {
    Decision decision = Decider.decide(draft, request, nowMs.getAsLong());
    return decision instanceof Decision.Accepted accepted && !accepted.changes().isEmpty()
        ? serverless.refusal(request, accepted.changes()).<Decision>map(Decision.Rejected::new)
            .orElse(decision)
        : decision;
  }

  ServerlessControl serverless() {
    return serverless;
  }

  Metering metering() {
    return metering;
  }

  NodeLifecycle lifecycle() {
    return new NodeLifecycle(state, state.replicatedTables(), serverless.with(nodes.reports().now()));
  }

  public RaftReports raftReports() {
    return new RaftReports(serverless.with(nodes.reports().now()));
  }

  Upgrade upgrade() {
    return new Upgrade(state, nodes.reports(), store);
  }

  /** Says that there may be something to plan. */
  public void wake() {
    work.release();
  }

  /** What a job that stands still waits for; null when it does not, or is over. */
  public @Nullable String waiting(long job) {
    return waiting.get(job);
  }

  /** Where the slots of a new table would go now; nowhere when too few nodes are alive. */
  public List<SlotRange> placement(int slots, Replication replication) {
    return Planner.preview(state, nodes.reports().now(), rules, slots, replication);
  }

  /** What would be done first for a table that is to have another number of copies. */
  public List<Step.Reshaped> reshaping(TableRecord wanted) {
    return Planner.preview(state, nodes.reports().now(), rules, wanted);
  }

  /** Waits until a job is over, at most so long; null when there is no such job. */
  public @Nullable JobRecord await(long job, Duration timeout) throws InterruptedException {
    await(() -> {
      JobRecord now = state.job(job);
      return now == null || !now.isRunning();
    }, timeout);
    return state.job(job);
  }

  /** Waits until a condition on the state holds, the time is over or the term ends; returns whether it holds. */
  public boolean await(BooleanSupplier condition, Duration timeout) throws InterruptedException {
    long left = timeout.toNanos();
    jobsLock.lock();
    try {
      while (!condition.getAsBoolean()) {
        if (left <= 0 || stopped) {
          return false;
        }
        left = jobsChanged.awaitNanos(left);
      }
      return true;
    } finally {
      jobsLock.unlock();
    }
  }

  private void tellWaiters() {
    jobsLock.lock();
    try {
      jobsChanged.signalAll();
    } finally {
      jobsLock.unlock();
    }
  }

  /** Until it is stopped, or somebody else leads. */
  void run() throws StateStore.Deposed, InterruptedException {
    long changedNanos = System.nanoTime();
    try {
      while (!stopped) {
        boolean calm;
        try {
          calm = !pass();
        } catch (MetadataException trouble) {
          endUnlessPassing(trouble);
          LOG.warn("cannot write to the metadata store: {}; retrying in {} ms", trouble.getMessage(),
              TROUBLE_PAUSE_MS);
          work.drainPermits();
          work.tryAcquire(TROUBLE_PAUSE_MS, TimeUnit.MILLISECONDS);
          continue;
        }
        changedNanos = calm ? changedNanos : System.nanoTime();
        if (calm && queue.isEmpty()) {
          boolean rests = System.nanoTime() - changedNanos > REST_AFTER_NANOS && expectsNothing();
          work.tryAcquire(rests ? RESTING_TICK_MS : TICK_MS, TimeUnit.MILLISECONDS);
          work.drainPermits();
        }
      }
    } finally {
      stop();
    }
  }

  /** Whether no job runs, no table has followers, and no compute node is late. */
  private boolean expectsNothing() {
    return state.runningJobs().isEmpty() && state.replicatedTables().isEmpty()
        && state.nodes().stream().filter(node -> node.has(NodeRole.COMPUTE))
            .map(node -> serverless.status(node.id()))
            .allMatch(
                status -> status.contact() == NodeStatus.Contact.CURRENT && status.silentMs() < PUNCTUAL_MS);
  }

  private static void endUnlessPassing(MetadataException trouble) {
    switch (trouble.kind()) {
      case UNAVAILABLE -> {
      }
      case OUTCOME_UNKNOWN, COMPACTED, LEASE_LOST, CLOSED -> throw trouble;
    }
  }

  /** Whether the term has ended. */
  public boolean isStopped() { return stopped; }

  void stop() {
    stopped = true;
    work.release();
    tellWaiters();
    refuseQueued();
  }

  private void refuseQueued() {
    for (Submission left = queue.poll(); left != null; left = queue.poll()) {
      left.done().completeExceptionally(over());
    }
  }

  private static MetadataException over() {
    return new MetadataException(MetadataException.Kind.UNAVAILABLE, "this manager is no longer the leader");
  }

  /** One round; says whether it changed something. */
  boolean pass() throws StateStore.Deposed {
    List<Submission> batch = new ArrayList<>();
    queue.drainTo(batch);
    boolean changed = carryOut(batch);
    changed |= failOver();
    changed |= carryOut(
        serverless.plan(nowMs.getAsLong()).stream()
            .map(step -> new Submission(step, new CompletableFuture<>())).toList());
    serverless.provision();
    nodes.orders().goOn();
    NodeLifecycle lifecycle = lifecycle();
    lifecycle.transfers().forEach(nodes.orders()::handOver);
    changed |= carryOut(lifecycle.suspensions(serverless::mayStartNodes).stream()
        .map(step -> new Submission(step, new CompletableFuture<>())).toList());
    Plan plan = Planner.plan(state, state.runningJobs(), id -> state.tables().tailMap(id, false).values(),
        serverless.with(twins.with(nodes.reports().now())), rules);
    waiting = plan.waiting();
    twins.ask(plan.twins());
    plan.handOvers().forEach(nodes.orders()::handOver);
    plan.restarts().forEach(nodes.orders()::restart);
    List<Submission> steps = plan.steps().stream().limit(STEPS_A_PASS)
        .map(step -> new Submission(step, new CompletableFuture<>())).toList();
    return carryOut(steps) || changed;
  }

  /**
   * A node whose leadership ends gets no lease any more before that is written down, and gets one again only when what it
   * led is somebody's for sure.
   */
  private boolean failOver() throws StateStore.Deposed {
    withdrawals.look(failover.leaders(), state.nodes());
    if (isCalm()) {
      return false;
    }
    failoverVersion = state.counters().topologyVersion();
    Failover.Outcome outcome = Failover.plan(state, state.replicatedTables(), nodes.reports().now(),
        nodes.orders(), nodes.overrides());
    failover = outcome;
    nodes.reports().fence(outcome.unfenced(), state.counters().topologyVersion());
    List<Submission> steps = outcome.steps().stream()
        .filter(step -> !(step instanceof LeadershipRequest.Depose depose)
            || nodes.reports().endLease(depose.node()))
        .map(step -> new Submission(step, new CompletableFuture<>())).toList();
    boolean changed = carryOut(steps);
    outcome.asks().forEach(nodes.orders()::ask);
    if (outcome.isCalm()) {
      nodes.orders().forgetAnswers();
    }
    return changed;
  }

  /** All tables are looked at only when something has changed since there was nothing to do, or a leader is silent. */
  private boolean isCalm() {
    return failover.isCalm() && failoverVersion == state.counters().topologyVersion()
        && failover.leaders().stream().map(nodes.reports()::of)
            .noneMatch(leader -> leader.leaseIsOver() || !leader.letGo().isEmpty());
  }

  /** Slots that nobody leads, as of the last round. */
  public Failover.Outcome failover() {
    return failover;
  }

  public Overrides overrides() {
    return nodes.overrides();
  }

  private boolean carryOut(List<Submission> submissions) throws StateStore.Deposed {
    boolean changed = false;
    Draft draft = new Draft(state);
    List<Decided> decided = new ArrayList<>();
    int next = 0;
    long bytes = 0;
    try {
      while (next < submissions.size()) {
        Submission submission = submissions.get(next);
        Decision decision = decide(draft, submission.request());
        bytes += decision instanceof Decision.Accepted accepted ? StateStore.bytes(accepted.changes()) : 0;
        boolean fits = draft.isEmpty() || fits(draft, decision, bytes);
        if (fits) {
          decided.add(new Decided(submission, decision));
          if (decision instanceof Decision.Accepted accepted) {
            draft.add(accepted.changes());
          }
          next++;
        }
        if (!fits || draft.size() >= FULL_DRAFT || next == submissions.size()) {
          changed |= write(draft);
          decided.forEach(one -> one.submission().done().complete(one.decision()));
          decided.clear();
          bytes = 0;
          draft = new Draft(state);
        }
      }
      return changed;
    } catch (StateStore.Deposed | RuntimeException failure) {
      RuntimeException answer = failure instanceof RuntimeException known ? known : over();
      decided.forEach(one -> one.submission().done().completeExceptionally(answer));
      submissions.subList(next, submissions.size()).forEach(one -> one.done().completeExceptionally(answer));
      throw failure;
    }
  }

  /** Whether both go into one transaction; else the decision is made again on an empty draft. */
  private static boolean fits(Draft draft, Decision decision, long bytes) {
    if (!(decision instanceof Decision.Accepted accepted)) {
      return true;
    }
    return draft.size() + accepted.changes().size() <= StateStore.MAX_CHANGES && bytes <= FULL_DRAFT_BYTES;
  }

  /** Reacts to a durable change while the state still has the previous record. */
  private void beforeApplying(Change change) {
    serverless.beforeApplying(change);
    if (change instanceof Change.NodeGone gone) {
      retireIfDataNode(gone.id());
    } else if (change instanceof Change.NodePut put && !put.node().has(NodeRole.DATA)) {
      retireIfDataNode(put.node().id());
    }
  }

  private void retireIfDataNode(int id) {
    NodeRecord node = state.node(id);
    if (node != null && node.has(NodeRole.DATA)) {
      nodes.reports().retire(id);
    }
  }

  /** Durable first, known then. */
  private boolean write(Draft draft) throws StateStore.Deposed {
    if (draft.isEmpty()) {
      return false;
    }
    boolean begins = !hasEra && draft.beginEra(nowMs.getAsLong());
    List<Change> changes = draft.changes();
    store.commit(changes);
    hasEra |= begins;
    changes.forEach(this::beforeApplying);
    changes.forEach(state::evolve);
    changes.forEach(metering::changed);
    for (Change change : changes) {
      switch (change) {
        case Change.JobPut put -> LOG.info("job {} {} {} ({}): {}", put.job().id(), put.job().kind(),
            put.job().name(), put.job().status(), put.job().step().text());
        case Change.NodePut put -> LOG.info("{} is at {}:{}", put.node().label(), put.node().info().host(),
            put.node().info().clientPort());
        case Change.NodeGone gone -> {
          nodes.reports().forget(gone.id());
          nodes.orders().dismiss(gone.id());
        }
        case Change.TablePut put -> {
        }
        case Change.TenantPut put -> {
        }
        case Change.TenantGone gone -> LOG.info("tenant {} was deleted", gone.id());
        case Change.TableGone gone -> nodes.reports().activities().forgetTable(gone.id());
        case Change.AttachmentPut put -> {
        }
        case Change.AttachmentGone gone -> {
        }
        case Change.JobGone gone -> {
        }
        case Change.TokenPut put ->
          LOG.info("token {} ({}, {}) was created", put.token().id(), put.token().name(),
              put.token().role());
        case Change.TokenGone gone -> LOG.info("token {} was revoked", gone.id());
        case Change.AuditPut put -> AUDIT.info("{} from {}: {} {}, {} {} -> {}", put.entry().by(),
            put.entry().from(), put.entry().action(), put.entry().subject(), put.entry().outcome(),
            put.entry().before(), put.entry().after());
        case Change.OfAccess about -> {
        }
        case Change.ConfigPut put ->
          LOG.info("feature level {}, WAL groups {}", put.config().featureLevel(), put.config().walGroups());
        case Change.ClusterPut put -> {
        }
        case Change.CountersPut put -> {
        }
      }
    }
    nodes.feed().publish(changes, state);
    tellWaiters();
    return true;
  }
}
