package io.pika.node.wal.server;

import io.pika.core.disk.DiskReserve;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalGroupStatus;
import io.pika.core.rpc.WalMemberStatus;
import io.pika.core.topology.TopologyChange;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.state.MemberId;
import io.pika.node.wal.state.WalFormat;
import io.pika.node.wal.transport.RaftTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts, maintains, restarts and finally deletes this node's member of one group, on a thread of its own. */
final class GroupSupervisor {
  private static final Logger LOG = LoggerFactory.getLogger(GroupSupervisor.class);
  private static final int RETRY_TICKS = 4;
  /** Longer than a leader stays in office without a majority. */
  private static final Duration REJOIN_AFTER = Duration.ofSeconds(3);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final int id;
  private final WalServer.Options options;
  private final RaftTransport transport;
  private final WalMetrics metrics;
  private final Intervals intervals;
  private final Semaphore wakeUps = new Semaphore(0);
  private final Thread thread;
  private volatile @Nullable Running running;
  private volatile String error = "";
  private volatile boolean closed;
  /** Until the member has caught up, or no other member leads: without a leader, a whole cluster could not start. */
  private volatile boolean starting = true;
  /** The node that the manager wants as the leader instead of this one; 0 if none. */
  private final AtomicInteger transferee = new AtomicInteger();
  private int cleanedRecovery;
  private int failedStarts;
  private long firstFailedStartNanos;
  private int loggedLeader;
  private List<String> loggedProblems = List.of();

  record Intervals(Duration tick, Duration snapshot) {
    static final Intervals DEFAULT = new Intervals(Duration.ofMillis(500), Duration.ofSeconds(30));
  }

  /** The membership is null for a sole member. */
  private record Running(MemberDirectory directory, WalMember member, WalGroupService service,
      @Nullable Membership membership, Compaction compaction, DroppedTables dropped) {}

  GroupSupervisor(int id, WalServer.Options options, RaftTransport transport, WalMetrics metrics,
      Intervals intervals) {
    this.id = id;
    this.options = options;
    this.transport = transport;
    this.metrics = metrics;
    this.intervals = intervals;
    thread = Thread.ofPlatform().daemon().name("wal-group-" + id).start(this::run);
  }

  @Nullable
  WalGroupService service() {
    Running now = running;
    return now == null ? null : now.service();
  }

  /** Empty if this node has no part in the group. */
  Optional<WalGroupStatus> status() {
    WalGroupService service = service();
    String failure = error;
    if (service == null && failure.isEmpty()) {
      return Optional.empty();
    }
    WalGroupStatus.Builder status = service == null ? WalGroupStatus.newBuilder() : service.status();
    return Optional.of(status.setGroup(id).setError(failure.isEmpty() ? status.getError() : failure).build());
  }

  List<String> problems() {
    List<String> problems = new ArrayList<>();
    status().map(WalGroupStatus::getError).filter(text -> !text.isEmpty()).ifPresent(problems::add);
    Running now = running;
    if (now != null && now.member() instanceof RaftMember member
        && (member.isLeader() || member.leader() == 0)) {
      for (int node : options.topology().config().walGroup(id).map(WalGroup::members).orElse(List.of())) {
        String why = member.rpc().error(node);
        if (why != null) {
          problems.add("node " + node + " is unavailable: " + why);
        }
      }
    }
    return problems.stream().map(problem -> "WAL group " + id + ": " + problem).toList();
  }

  /** A member checks all tables when it starts, so only a running one needs to hear of drops. */
  void topologyChanged(TopologyChange change) {
    Running now = running;
    if (now != null) {
      now.dropped().topologyChanged(change);
    }
  }

  void wake() {
    wakeUps.release();
  }

  private void run() {
    try {
      while (!closed) {
        options.topology().config().walGroup(id).ifPresent(this::tick);
        if (running == null && error.isEmpty()) {
          wakeUps.acquire();
        } else {
          var _ = wakeUps.tryAcquire(intervals.tick().toMillis() * (error.isEmpty() ? 1 : RETRY_TICKS),
              TimeUnit.MILLISECONDS);
        }
        wakeUps.drainPermits();
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    } finally {
      stopMember();
    }
  }

  private void tick(WalGroup group) {
    try {
      Running before = running;
      if (before != null && before.directory().recovery() < group.recovery().number()) {
        stopMember();
      }
      deleteOutdatedLogs(group.recovery());
      if (running == null) {
        startMember(group);
      }
      Running now = running;
      if (now != null) {
        maintain(now, group);
      }
      error = "";
    } catch (IOException | RuntimeException failure) {
      LOG.debug("WAL group {} failed", id, failure);
      error = describe(failure);
    }
    starting = delaysReadiness() && group.members().contains(options.self())
        && otherLeader(group).isPresent();
    logChanges();
  }

  boolean delaysReadiness() {
    Running now = running;
    return starting && (now == null || !now.member().hasCaughtUp());
  }

  /** Any thread. The transfer is tried once, at the next tick. */
  void requestTransfer(int node) {
    transferee.set(node);
  }

  /** The directory on which this node's member runs; empty if it has none, or must wait for the survivor of a recovery. */
  private Optional<MemberDirectory> chooseDirectory(WalGroup group) throws IOException {
    WalGroup.Recovery recovery = group.recovery();
    Optional<MemberDirectory> found = MemberDirectory.find(options.directory(), id, options.self());
    if (found.isPresent() && found.get().recovery() >= recovery.number()) {
      return found;
    }
    if (recovery.survivor() == options.self()) {
      MemberDirectory old = found
          .orElseThrow(() -> new IOException("the log to recover from has disappeared"));
      LOG.warn("WAL group {}: recovering from {} alone", id, old.path());
      return Optional.of(SurvivorLog.recover(old, group));
    }
    return group.members().contains(options.self()) && !recovery.isRunning()
        ? Optional.of(MemberDirectory.fresh(options.directory(), group, options.self()))
        : Optional.empty();
  }

  /** Once a recovery is over, the logs from before it must never be used again. */
  private void deleteOutdatedLogs(WalGroup.Recovery recovery) throws IOException {
    if (recovery.isRunning() || recovery.number() == cleanedRecovery) {
      return;
    }
    for (MemberDirectory each : MemberDirectory.all(options.directory(), id, options.self())) {
      if (each.recovery() < recovery.number()) {
        LOG.warn("WAL group {}: deleting {}, which is from before the group's recovery", id, each.path());
        each.delete();
      }
    }
    cleanedRecovery = recovery.number();
  }

  private void startMember(WalGroup group) throws IOException {
    MemberDirectory directory = chooseDirectory(group).orElse(null);
    if (directory == null) {
      return;
    }
    WalMember member;
    try {
      member = open(directory, group);
    } catch (IOException | RuntimeException failure) {
      if (failedStarts++ == 0) {
        firstFailedStartNanos = System.nanoTime();
      }
      // A leader that stays in office without this member has every committed entry.
      if (!(failure instanceof WalFormat.NewerFormatException)
          && System.nanoTime() - firstFailedStartNanos > REJOIN_AFTER.toNanos()
          && otherLeader(group).isPresent()) {
        LOG.warn("WAL group {}: deleting {}, which cannot be opened, to copy the log from the leader", id,
            directory.path());
        directory.delete();
        failedStarts = 0;
      }
      throw failure;
    }
    failedStarts = 0;
    WalGroupService service = new WalGroupService(id, member, metrics, options.topology(),
        options.tableLimitBytes());
    running = new Running(directory, member, service,
        member instanceof RaftMember raft ? new Membership(raft, transport) : null,
        new Compaction(member, intervals.snapshot()),
        new DroppedTables(id, options.topology(), member.machine()));
  }

  private WalMember open(MemberDirectory directory, WalGroup group) throws IOException {
    DiskReserve reserve = options.reserve();
    Optional<SoleMember> sole = reserve == null
        ? Optional.empty()
        : SoleMember.open(directory, group, options.topology(), reserve);
    return sole.isPresent() ? sole.get() : new RaftMember(directory, group.founders(), transport);
  }

  private void maintain(Running now, WalGroup group) throws IOException {
    switch (now.member()) {
      case RaftMember member -> maintain(now, member, group);
      case SoleMember member -> maintainAlone(now, member, group);
    }
  }

  private void maintain(Running now, RaftMember member, WalGroup group) throws IOException {
    if (!group.members().contains(options.self()) && isRemoved(member, group)) {
      stopMember();
      now.directory().delete();
      LOG.info("WAL group {}: this node was removed and has deleted its copy", id);
      return;
    }
    stopIfBroken(now, member.machine().failure());
    if (!member.info().isAlive()) {
      // Ratis closes a member that finds itself outside the configuration.
      stopMember();
      startMember(group);
      return;
    }
    member.syncTerm();
    now.dropped().recheck();
    now.service().refresh(options.directory().toFile().getUsableSpace());
    if (member.isLeader()) {
      lead(now, group);
    } else if (member.leader() != 0) {
      member.rpc().forgetErrors();
    }
    now.compaction().tick();
  }

  private void stopIfBroken(Running now, @Nullable Throwable failure) throws IOException {
    if (failure != null || !now.directory().isFormatted()) {
      stopMember();
      throw new IOException(failure == null ? now.directory().path() + " has disappeared" : describe(failure),
          failure);
    }
  }

  private void maintainAlone(Running now, SoleMember member, WalGroup group) throws IOException {
    Throwable failure = member.machine().failure();
    if (failure != null) {
      restartWhenThereIsSpace(now, member.space(), group, failure);
      return;
    }
    stopIfBroken(now, null);
    now.dropped().recheck();
    now.service().refresh(member.space().freeBytes());
    dropTables(now);
    member.writeCommitHint();
    Objects.requireNonNull(options.reserve()).refill();
    if (!now.service().isDiskLow()) {
      now.compaction().tick();
    } else if (member.space().hasWorkingSpace()) {
      now.compaction().tickUrgently();
    }
  }

  private static void dropTables(Running now) {
    for (WalCommand command : now.dropped().commands()) {
      var _ = now.service().execute(command);
    }
  }

  /** Until then the failed member serves leases and reads. */
  private void restartWhenThereIsSpace(Running now, ReservedSpace space, WalGroup group, Throwable failure)
      throws IOException {
    if (space.mayRestart()) {
      LOG.warn("WAL group {}: restarting its member, which has failed: {}", id, describe(failure));
      stopMember();
      startMember(group);
    } else {
      now.service().stopWriters();
    }
  }

  /** What fails here is tried again on the next tick. */
  private void lead(Running now, WalGroup group) throws IOException {
    dropTables(now);
    int wanted = transferee.getAndSet(0);
    if (Objects.requireNonNull(now.membership()).reconcile(group)) {
      // Ratis notices that a newcomer has caught up only when it acknowledges an entry.
      var _ = now.member().propose(List.of());
    } else if (now.service().isDiskLow() || wanted != 0) {
      // The leader's disk sets the limit for all tables of the group.
      transferLeadership(node -> (wanted == 0 || node == wanted)
          && transport.status(node, id).filter(WalMemberStatus::getHasSpace).isPresent());
    }
  }

  /** The topology alone is no proof: it may be stale, and the old majority is needed until the new configuration is committed. */
  private boolean isRemoved(RaftMember member, WalGroup group) {
    return otherLeader(group).filter(
        leader -> leader.getVotersCount() > 0 && !leader.getVotersList().contains(member.id().toString())
            && leader.getConfigurationIndex() >= member.status().getConfigurationIndex())
        .isPresent();
  }

  private Optional<WalMemberStatus> otherLeader(WalGroup group) {
    return group.members().stream().filter(node -> node != options.self())
        .flatMap(node -> transport.status(node, id).stream())
        .filter(status -> status.getLeader() && status.getRecovery() == group.recovery().number())
        .findFirst();
  }

  private void logChanges() {
    Running now = running;
    int leader = now == null ? 0 : now.member().leader();
    if (leader != loggedLeader) {
      LOG.info("WAL group {}: the leader is {}", id, leader == 0 ? "unknown" : "node " + leader);
      loggedLeader = leader;
    }
    List<String> problems = problems();
    problems.stream().filter(problem -> !loggedProblems.contains(problem)).forEach(LOG::warn);
    loggedProblems = problems;
  }

  private static String describe(Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    boolean selfExplanatory = root.getClass() == IOException.class
        || root instanceof WalFormat.NewerFormatException;
    return selfExplanatory ? String.valueOf(root.getMessage()) : root.toString();
  }

  private void stopMember() {
    Running now = running;
    running = null;
    if (now != null) {
      now.service().close();
      try {
        now.member().close();
      } catch (IOException | RuntimeException failure) {
        LOG.warn("WAL group {} did not stop cleanly", id, failure);
      }
    }
  }

  /** Does nothing unless this member leads and reaches another voter. Any thread. */
  void transferLeadership() {
    transferLeadership(_ -> true);
  }

  private void transferLeadership(IntPredicate isEligible) {
    Running now = running;
    if (now == null || !(now.member() instanceof RaftMember member) || !member.isLeader()) {
      return;
    }
    Optional<MemberId> transferee = member.voters().stream()
        .filter(voter -> voter.node() != options.self() && member.rpc().error(voter.node()) == null)
        .filter(voter -> isEligible.test(voter.node()))
        .findFirst();
    try {
      if (transferee.isPresent() && member.transferLeadership(transferee.get())
          .get(RaftMember.TRANSFER_TIMEOUT_MS, TimeUnit.MILLISECONDS).isSuccess()) {
        LOG.info("WAL group {}: transferred the leadership to node {}", id, transferee.get().node());
      }
    } catch (IOException | ExecutionException | TimeoutException failure) {
      LOG.info("WAL group {}: the leadership was not transferred: {}", id, describe(failure));
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  void stop() {
    closed = true;
    wake();
  }

  void awaitStopped() throws InterruptedException {
    if (!thread.join(STOP_TIMEOUT)) {
      LOG.warn("WAL group {} did not stop in time; it is at {}", id, List.of(thread.getStackTrace()));
    }
  }
}
