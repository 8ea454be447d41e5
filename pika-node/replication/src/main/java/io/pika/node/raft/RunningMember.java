package io.pika.node.raft;

import io.pika.core.model.RaftGroup;
import io.pika.core.model.SlotRange;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.RaftMemberReport;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.server.Compaction;
import io.pika.node.wal.server.Membership;
import io.pika.node.wal.transport.RaftRpc;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A member from its start until it stops or fails: its periodic work, and what it reports. Thread-safe; {@link #tick} is for one thread. */
final class RunningMember {
  private static final Duration BACKGROUND_TICK = Duration.ofMillis(200);
  private static final Duration SNAPSHOT_INTERVAL = Duration.ofHours(1);
  /** Ratis keeps an index of all unpurged entries on the heap. */
  private static final long MAX_LOG_ENTRIES = 200_000;
  /** The log is purged at this fraction of its limits, unless a follower needs it. */
  private static final int IN_SYNC_DIVISOR = 4;
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final GroupContext context;
  private final CatchUp catchUp;
  private final TableMember member;
  private final TableStateMachine machine;
  private final LeaderLoop leader;
  private final Compaction compaction;
  private final List<Thread> threads;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private long previousCommit;
  private RaftRpc.@Nullable Progress awaitedCommit;
  private volatile List<Integer> inSync = List.of();
  private volatile long freshUntilNanos = System.nanoTime();
  private volatile long sealedVersion;
  private volatile String copyError = "";

  RunningMember(MemberDirectory directory, GroupContext context, CatchUp catchUp) throws IOException {
    this.context = context;
    this.catchUp = catchUp;
    member = new TableMember(directory, context, catchUp);
    machine = member.machine();
    leader = new LeaderLoop(context, member);
    compaction = new Compaction(member, SNAPSHOT_INTERVAL);
    threads = List.of(Thread.ofPlatform().daemon().name("raft-leader-" + directory.group()).unstarted(leader),
        Thread.ofPlatform().daemon().name("raft-catch-up-" + directory.group())
            .unstarted(this::runBackground));
  }

  void start() {
    threads.forEach(Thread::start);
  }

  /** The Ratis host takes the wanted members in this form. */
  static WalGroup fixedMembers(RaftGroup group) {
    return new WalGroup(group.id(), group.members(), group.members());
  }

  /** Why the member must be restarted; null while it works. */
  @Nullable
  Throwable failure() {
    return machine.failure() != null || member.info().isAlive()
        ? machine.failure()
        : new IOException("its raft server has closed");
  }

  /** Null if this node has not led in the term of that epoch, or lacks the range's data. The term may have ended. */
  @Nullable
  LeaderTerm term(SlotRange range, long epoch) {
    LeaderTerm term = machine.lastTerm();
    return term != null && term.epochOf(range) == epoch && catchUp.holds(range) ? term : null;
  }

  private @Nullable LeaderTerm openTerm() {
    LeaderTerm term = machine.lastTerm();
    return term == null || term.hasEnded() ? null : term;
  }

  boolean leads() {
    return openTerm() != null;
  }

  /** Empty while the disk answers. */
  String stall() {
    return member.stall();
  }

  boolean hasFenced() {
    return machine.fenceVersion() >= context.layout().version();
  }

  /** Whether this follower has applied all that was committed a second ago. */
  boolean isFresh(SlotRange range) {
    return !machine.hasOpenTerm() && catchUp.holds(range) && freshUntilNanos - System.nanoTime() > 0;
  }

  /** The followers whose logs have all that is committed now; the count may grow later. */
  IntSupplier followersAtCommit() {
    long commit = member.commitIndex();
    return () -> followersAt(commit).size();
  }

  private List<Integer> followersAt(long index) {
    return context.group().members().stream()
        .filter(node -> member.rpc().matched(node)
            .filter(matched -> matched.index() >= index && System.nanoTime() - matched.nanos() < FRESH_NANOS)
            .isPresent())
        .toList();
  }

  /** Does not wait. Returns false if there is nothing to transfer, or no such follower is in sync. */
  boolean transferLeadership(Predicate<Integer> isEligible) {
    Optional<Integer> transferee = inSync.stream().filter(isEligible).findFirst();
    transferee.ifPresent(leader::transferTo);
    return transferee.isPresent() && leads();
  }

  void layoutChanged(GroupLayout layout) {
    LeaderTerm term = openTerm();
    if (term != null) {
      term.include(layout);
      term.forgetTables(table -> context.node().topology().table(table) == null);
    }
  }

  /** The work that clients wait for: ends the commands of closed slots, and stores the slots that are moving. Returns whether any are closed. */
  boolean seal() throws IOException {
    GroupLayout layout = context.layout();
    List<Slot> closed = layout.closedSlots();
    if (closed.isEmpty()) {
      return false;
    }
    LeaderTerm term = openTerm();
    if (term != null && term.fence().version() < layout.version()) {
      closed.forEach(context.slots()::awaitCommands);
      term.fence(new LeaderTerm.Fence(layout.version(), context.node().store().log().endPosition()));
    }
    long fenced = Math.min(machine.fenceVersion(), layout.version());
    if (fenced > sealedVersion && !layout.leavingSlots().isEmpty()) {
      machine.persist(layout.leavingSlots().stream());
      sealedVersion = fenced;
      context.node().reportNow().run();
    }
    return true;
  }

  void tick() throws IOException {
    member.syncTerm();
    inSync = leads() ? followersAt(previousCommit) : List.of();
    previousCommit = member.commitIndex();
    updateFreshness();
    GroupLayout layout = context.layout();
    if (leads() && !layout.isHeldBy(context.node().self())) {
      transferLeadership(layout::isHeldBy);
    }
    boolean isNeeded = member.info().isLeader() && inSync.size() < context.group().members().size() - 1;
    int divisor = isNeeded ? 1 : IN_SYNC_DIVISOR;
    compaction.tick(context.node().logBytes().getAsLong() / divisor, MAX_LOG_ENTRIES / divisor);
  }

  private void updateFreshness() {
    long applied = member.info().getLastAppliedIndex();
    if (awaitedCommit != null && applied < awaitedCommit.index()) {
      return;
    }
    if (awaitedCommit != null) {
      freshUntilNanos = awaitedCommit.nanos() + FRESH_NANOS;
    }
    awaitedCommit = member.rpc().leaderCommit().orElse(null);
  }

  /** The work that waits for other nodes: copies, and adding a member again that has lost its log. */
  private void runBackground() {
    Membership membership = new Membership(member, context.node().network());
    try {
      do {
        try {
          catchUp.run(machine);
          if (member.isLeader() && membership.reconcile(fixedMembers(context.group()))) {
            // Ratis notices that a newcomer has caught up only when it acknowledges an entry.
            var _ = member.commit(RaftEntry.filler());
          }
          copyError = "";
        } catch (IOException | RuntimeException failure) {
          copyError = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        }
      } while (!stopping.await(BACKGROUND_TICK.toMillis(), TimeUnit.MILLISECONDS));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  RaftMemberReport.Builder report() {
    LeaderTerm term = openTerm();
    String blockedBy = machine.blockedBy();
    return RaftMemberReport.newBuilder().setLeader(term != null)
        .setTerm(term == null ? member.info().getCurrentTerm() : term.number())
        .setAppliedIndex(Math.max(0, member.info().getLastAppliedIndex()))
        .setCommitIndex(Math.max(0, member.commitIndex()))
        .setSealedVersion(sealedVersion).setCopiedVersion(catchUp.copiedVersion()).addAllInSync(inSync)
        .setError(copyError.isEmpty() && blockedBy != null ? "it waits for " + blockedBy : copyError);
  }

  /** Afterwards the group's slots hold only committed records, and nothing of this member uses the store. */
  void stop() throws IOException, InterruptedException {
    machine.fail(new IOException("the member is stopping"));
    stopping.countDown();
    machine.endTerm();
    try {
      member.close();
    } finally {
      for (Thread thread : threads) {
        thread.join();
      }
    }
  }
}
