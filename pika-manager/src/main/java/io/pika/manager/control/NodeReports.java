package io.pika.manager.control;

import io.pika.core.disk.DiskProbe;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.TableReplicas;
import io.pika.core.time.TimeoutClock;
import io.pika.manager.plan.Health;
import io.pika.manager.plan.Observations;
import io.pika.manager.plan.Observed;
import io.pika.manager.plan.Observed.Behind;
import io.pika.manager.plan.Observed.LetGo;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The last word of every node, when it came, and until when the node may lead by it. Soft: a new term begins with nothing. It
 * takes every node for suspect, but not for dead, until it had time to speak; and it takes for granted that the last term has
 * just renewed every lease. Its clock skips the manager's pauses, which can only make it wait longer for a lease to end. Thread-safe.
 */
public final class NodeReports {
  private static final long NEVER = Long.MAX_VALUE;
  /** A node whose connection has closed is probably dead, and gets only this fraction of the extension to reconnect. */
  private static final int DISCONNECTED_DIVISOR = 4;

  private final ConcurrentHashMap<Integer, Report> reports = new ConcurrentHashMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition heard = lock.newCondition();
  private final LongSupplier nanoTime;
  private final TimeoutClock clock;
  private final IntPredicate hasDisconnected;
  private final long leaseNanos;
  private final long backedNanos;
  private final long deadNanos;
  private final long begunNanos;
  private final long begunVersion;
  private final Activities activities;
  private final Comparisons comparisons;
  /** Until when nodes that are not known any more may back others. */
  private volatile long forgottenUntilNanos;

  /**
   * How long a node may be silent.
   *
   * @param backed until it leads no more, unless other nodes back it
   * @param lease until it leads no more in any case
   * @param dead until it does not count any more
   */
  public record Silence(Duration backed, Duration lease, Duration dead) {
    public Silence {
      backed = backed.compareTo(lease) < 0 ? backed : lease;
    }
  }

  /**
   * What is known of one node.
   *
   * @param hasSpoken in this term
   * @param heartbeat empty right after a registration, and while it was silent
   * @param leaseOverNanos when the lease is over by this process's clock, with a margin; the node counts from an earlier moment
   * @param overNanos the same if nobody backs the node any more
   * @param leaseFrom topology version that the node has to know before its lease is renewed: by an older one it may take for
   *     its own what others lead
   */
  public record Report(boolean hasSpoken, HeartbeatRequest heartbeat, Set<Integer> purged,
      Map<Integer, List<Behind>> replicas, long heardNanos, long leaseOverNanos, long overNanos,
      long leaseFrom) {
    Report leasedFrom(long version) {
      return new Report(hasSpoken, heartbeat, purged, replicas, heardNanos, leaseOverNanos, overNanos,
          version);
    }

    private Report overAt(long nanos) {
      return new Report(hasSpoken, heartbeat, purged, replicas, heardNanos, leaseOverNanos, nanos, leaseFrom);
    }
  }

  /**
   * What comes of a heartbeat.
   *
   * @param isNews whether the planner can make something of it: new knowledge, or a node that is back
   * @param renews whether the node's lease is renewed by it
   */
  record Heard(boolean isNews, boolean renews) {}

  /**
   * Begins a term.
   *
   * @param begunVersion of the topology: what earlier terms have decided
   */
  public NodeReports(LongSupplier nanoTime, Silence silence, long begunVersion) {
    this(TimeoutClock.of(nanoTime), _ -> false, silence, begunVersion);
  }

  NodeReports(TimeoutClock clock, IntPredicate hasDisconnected, Silence silence, long begunVersion) {
    this.clock = clock;
    this.hasDisconnected = hasDisconnected;
    this.nanoTime = clock::nanos;
    this.leaseNanos = silence.lease().toNanos();
    this.backedNanos = silence.backed().toNanos();
    this.deadNanos = silence.dead().toNanos();
    this.begunNanos = nanoTime.getAsLong();
    this.begunVersion = begunVersion;
    this.forgottenUntilNanos = begunNanos;
    this.activities = new Activities(nanoTime, leaseNanos);
    this.comparisons = new Comparisons(nanoTime);
  }

  private Report silent() {
    return new Report(false, HeartbeatRequest.getDefaultInstance(), Set.of(), Map.of(), begunNanos,
        overAfter(begunNanos), overAfter(begunNanos), begunVersion);
  }

  /** The lease is counted from now: the answer goes out later, and the node counts from when it had sent its word. */
  Heard heard(int node, HeartbeatRequest heartbeat) {
    activities.heard(node, heartbeat);
    Set<Integer> purged = Set.copyOf(heartbeat.getPurgedTablesList());
    Map<Integer, List<Behind>> replicas = replicas(heartbeat);
    boolean mayLead = heartbeat.getDiskStalledMs() < DiskProbe.STALLED_MS
        || !hasWorkingPeer(node, replicas.keySet());
    boolean[] news = new boolean[1];
    Report after = reports.compute(node, (id, known) -> {
      long now = nanoTime.getAsLong();
      Report before = known == null ? silent() : known;
      news[0] = !before.hasSpoken() || now - before.heardNanos() > leaseNanos
          || before.heartbeat().getAppliedVersion() != heartbeat.getAppliedVersion()
          || !before.purged().equals(purged) || !before.replicas().equals(replicas)
          || before.heartbeat().getServes() != heartbeat.getServes()
          || before.heartbeat().getStopping() != heartbeat.getStopping()
          || !before.heartbeat().getLetGoList().equals(heartbeat.getLetGoList());
      boolean renews = mayLead && heartbeat.getAppliedVersion() >= before.leaseFrom();
      return new Report(true, heartbeat, purged, replicas, now,
          renews ? overAfter(now) : before.leaseOverNanos(), renews ? overAfter(now) : before.overNanos(),
          before.leaseFrom());
    });
    tellWaiters();
    return new Heard(news[0], mayLead && heartbeat.getAppliedVersion() >= after.leaseFrom());
  }

  /** Whether a live node with a working disk has replicas of these tables. If all share one stalled disk, a failover gains nothing. */
  private boolean hasWorkingPeer(int node, Set<Integer> tables) {
    return reports.entrySet().stream().anyMatch(other -> other.getKey() != node
        && nanoTime.getAsLong() - other.getValue().heardNanos() < backedNanos
        && other.getValue().heartbeat().getDiskStalledMs() < DiskProbe.SLOW_MS
        && !Collections.disjoint(tables, other.getValue().replicas().keySet()));
  }

  long extensionMs() {
    return clock.extensionMs();
  }

  /** Whether this manager is so short of CPU time that it starts no optional work. */
  public boolean isOverloaded() {
    return clock.extensionMs() >= TimeoutClock.OVERLOAD_MS;
  }

  /** How much longer a node may be silent, because it or this manager is short of CPU time. */
  long extensionNanos(int node) {
    Report report = reports.get(node);
    long reportedMs = report == null ? 0 : report.heartbeat().getTimeoutExtensionMs();
    long nanos = Math.max(clock.extensionNanos(),
        Math.min(TimeUnit.MILLISECONDS.toNanos(reportedMs), TimeoutClock.MAX_EXTENSION.toNanos()));
    return nanos > 0 && hasDisconnected.test(node) ? nanos / DISCONNECTED_DIVISOR : nanos;
  }

  /** Older nodes do not report it, and must not block a removal for ever. */
  private static long sweptVersion(HeartbeatRequest heartbeat) {
    return heartbeat.hasSweptVersion() ? heartbeat.getSweptVersion() : heartbeat.getAppliedVersion();
  }

  private static List<LetGo> letGo(HeartbeatRequest heartbeat) {
    return heartbeat.getLetGoList().stream()
        .map(slots -> new LetGo(slots.getTable(), slots.getFrom(), slots.getTo(), slots.getEpoch())).toList();
  }

  private static Map<Integer, List<Behind>> replicas(HeartbeatRequest heartbeat) {
    return heartbeat.getReplicasList().stream().collect(Collectors.toMap(TableReplicas::getTable,
        table -> table.getLagsList().stream()
            .map(lag -> new Behind(lag.getFrom(), lag.getTo(), lag.getNode()))
            .toList(),
        (one, other) -> other));
  }

  /** Waits for reports that make something true, at most so long; false when it did not become true. */
  boolean await(BooleanSupplier condition, Duration patience) throws InterruptedException {
    long left = patience.toNanos();
    lock.lock();
    try {
      while (!condition.getAsBoolean()) {
        if (left <= 0) {
          return false;
        }
        left = heard.awaitNanos(left);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  private void tellWaiters() {
    lock.lock();
    try {
      heard.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * A registration is a word, too; what an earlier process of the node had said is forgotten. A new process begins with a lease:
   * it leads nothing by what was decided before. One that registers again may know less than was decided since: its next
   * heartbeat says.
   */
  void registered(int node, Process process) {
    reports.compute(node, (id, known) -> {
      long now = nanoTime.getAsLong();
      Report before = known == null ? silent() : known;
      return switch (process) {
        case NEW ->
          new Report(true, HeartbeatRequest.getDefaultInstance(), Set.of(), Map.of(), now, overAfter(now),
              overAfter(now), begunVersion);
        case KNOWN ->
          new Report(true, HeartbeatRequest.getDefaultInstance(), Set.of(), Map.of(), now,
              before.leaseOverNanos(), before.overNanos(),
              before.leaseFrom());
      };
    });
  }

  /** Who registers. */
  public enum Process {
    NEW, KNOWN
  }

  /** Renews the lease of a node no more; false when it has one that may still run. */
  boolean endLease(int node) {
    Report after = reports.compute(node, (id, known) -> {
      Report before = known == null ? silent() : known;
      return isOver(before, nanoTime.getAsLong()) ? before.leasedFrom(NEVER) : before;
    });
    return after.leaseFrom() == NEVER;
  }

  /** Nodes that must not have a lease have none; the others have one again as soon as they know a version. */
  void fence(Set<Integer> unfenced, long version) {
    unfenced.forEach(node -> reports.compute(node,
        (id, known) -> (known == null ? silent() : known).leasedFrom(NEVER)));
    reports.replaceAll((node, report) -> report.leaseFrom() == NEVER && !unfenced.contains(node)
        ? report.leasedFrom(version)
        : report);
  }

  private static boolean isOver(Report report, long nowNanos) {
    return nowNanos - report.overNanos() > 0;
  }

  /** The margin is for a node's clock that goes slower than this one. */
  private long overAfter(long renewedNanos) {
    return renewedNanos + leaseNanos / 10 * 11;
  }

  /**
   * Whether a leader is silent for so long that nothing but other nodes can keep it going, and that matters: not in the time of the
   * first lease of a term, since leases of the last term may have been others.
   */
  boolean needsBacking(int node) {
    Report report = reports.get(node);
    long now = nanoTime.getAsLong();
    return report != null && report.hasSpoken() && backedNanos < leaseNanos
        && now - report.heardNanos() > backedNanos && now - overAfter(begunNanos) > 0 && !isOver(report, now);
  }

  public Duration termAge() {
    return Duration.ofNanos(nanoTime.getAsLong() - begunNanos);
  }

  long nowNanos() {
    return nanoTime.getAsLong();
  }

  /** For how long nobody is to back a silent leader: as long as it may have a lease, by clocks that go faster than its own. */
  int withdrawnForMs() {
    return Math.toIntExact(TimeUnit.NANOSECONDS.toMillis(leaseNanos / 4 * 5));
  }

  /** Until when a node that does not answer may have backed others: as long as it may have a lease. */
  long mayBackUntil(int node) {
    Report report = reports.get(node);
    return (report == null ? silent() : report).leaseOverNanos();
  }

  /** The same for nodes that were removed lately. */
  long forgottenMayBackUntil() {
    return forgottenUntilNanos;
  }

  /** Nobody has backed a silent node since, and nobody will: its lease is over earlier. Unless it has been heard again. */
  void backedLast(int node, long heardNanos, long backedLastNanos) {
    long overNanos = backedLastNanos + backedNanos / 10 * 11;
    reports.computeIfPresent(node,
        (id, report) -> report.heardNanos() == heardNanos && overNanos - report.overNanos() < 0
            ? report.overAt(overNanos)
            : report);
  }

  /** A data node is removed or drops that role. It may extend the leases of others until its own ends. */
  void retire(int node) {
    long until = mayBackUntil(node);
    forgottenUntilNanos = until - forgottenUntilNanos > 0 ? until : forgottenUntilNanos;
  }

  void forget(int node) {
    reports.remove(node);
    activities.forget(node);
  }

  /** What nodes are asked to compare with each heartbeat. */
  public Comparisons comparisons() {
    return comparisons;
  }

  /** What clients do, by the last words of the nodes. */
  public Activities activities() {
    return activities;
  }

  public @Nullable Report report(int node) {
    return reports.get(node);
  }

  public Observed of(int node) {
    return at(nanoTime.getAsLong()).of(node);
  }

  /** As seen at one instant. */
  Observations at(long nowNanos) {
    return node -> {
      Report known = reports.get(node);
      Report report = known == null ? silent() : known;
      long silentNanos = nowNanos - report.heardNanos();
      long extension = extensionNanos(node);
      Health health = silentNanos > deadNanos + extension
          ? Health.DEAD
          : !report.hasSpoken() || silentNanos > leaseNanos + extension ? Health.SUSPECT : Health.ALIVE;
      return new Observed(health, TimeUnit.NANOSECONDS.toMillis(silentNanos),
          report.heartbeat().getAppliedVersion(), report.purged(), isOver(report, nowNanos - extension),
          report.replicas(), letGo(report.heartbeat()), report.heartbeat().getServes(),
          sweptVersion(report.heartbeat()));
    };
  }

  Observations now() {
    return at(nanoTime.getAsLong());
  }
}
