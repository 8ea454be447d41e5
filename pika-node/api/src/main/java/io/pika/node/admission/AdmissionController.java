package io.pika.node.admission;

import io.pika.core.rate.WorkKind;
import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides how much CPU time a node's background work gets. The kinds that are running divide one {@link CpuShare}, and each keeps a minimum.
 * Work is not held back while the node has no clients, while writes would stall without it, or while an operator prefers speed.
 *
 * <p>It has no thread: {@link AdmissionLoop} drives it. Thread-safe.
 */
public final class AdmissionController {
  private static final int USE_MEMORY = 4;

  /**
   * The state of one kind of work. The times are totals since the start.
   *
   * @param cores infinite while it does not yield
   * @param bytesPerSecond the operator's limit; 0 if there is none
   */
  public record Status(double cores, long bytesPerSecond, @Nullable Hold hold, long cpuNanos,
      long pausedNanos) {}

  private record Urgency(WorkKind kind, BooleanSupplier condition) {}

  private final LongSupplier nanoTime;
  private final Map<WorkKind, Lane> lanes = new EnumMap<>(WorkKind.class);
  private final CpuShare share = new CpuShare();
  private final List<Urgency> urgencies = new CopyOnWriteArrayList<>();
  private final List<Runnable> regulators = new CopyOnWriteArrayList<>();
  private AdmissionPolicy policy = AdmissionPolicy.OFF;
  private Set<WorkKind> urgent = Set.of();
  private Set<WorkKind> expedited = Set.of();
  private long clientsUntil;
  private long reviewedAt;
  private long reviewedCpuNanos;
  private double usedCores;

  /** Holds nothing back until it is {@linkplain #configure configured}. */
  public AdmissionController(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.reviewedAt = nanoTime.getAsLong();
    this.clientsUntil = reviewedAt;
    for (WorkKind kind : WorkKind.values()) {
      lanes.put(kind, new Lane(reviewedAt));
    }
  }

  public synchronized void configure(AdmissionPolicy changed) {
    policy = changed;
  }

  /** Sets a limit that holds whatever the load; 0 removes it. */
  public synchronized void limitBytes(WorkKind kind, long bytesPerSecond) {
    lane(kind).limit(bytesPerSecond);
  }

  /** Replaces the kinds for which an operator prefers speed. */
  public synchronized void expedite(Set<WorkKind> kinds) {
    expedited = Set.copyOf(kinds);
  }

  /** The work does not yield while the condition holds, which is checked about ten times a second while the work runs. */
  public void urgentWhile(WorkKind kind, BooleanSupplier condition) {
    urgencies.add(new Urgency(kind, condition));
  }

  /** For work on threads that cannot call a {@link Pacer}. The regulator runs at each review, calls {@link #ran} and applies {@link #cores}. */
  public void regulate(Runnable regulator) {
    regulators.add(regulator);
  }

  /** The node has just served clients, and counts as serving them for this long. */
  public synchronized void servedClients(Duration memory) {
    long until = nanoTime.getAsLong() + memory.toNanos();
    clientsUntil = until - clientsUntil > 0 ? until : clientsUntil;
  }

  /** For the calling thread. */
  public Pacer pacer(WorkKind kind) {
    return new Pacer(this, kind);
  }

  /** Returns the nanoseconds to pause after a slice of work. */
  synchronized long charge(WorkKind kind, long cpuNanos, long bytes) {
    return lane(kind).charge(cpuNanos, bytes, cores(kind), nanoTime.getAsLong());
  }

  /** Counts work that its regulator has paced already. */
  public synchronized void ran(WorkKind kind, long cpuNanos) {
    lane(kind).ran(cpuNanos, nanoTime.getAsLong());
  }

  /** The share of a kind of work; infinite while it does not yield. */
  public synchronized double cores(WorkKind kind) {
    long now = nanoTime.getAsLong();
    if (!protectsClients(now) || urgent.contains(kind) || expedited.contains(kind)) {
      return Double.POSITIVE_INFINITY;
    }
    int sharers = activeKinds(now) + (lane(kind).isActive(now) ? 0 : 1);
    return Math.max(policy.minCores(), share.cores() / sharers);
  }

  public synchronized Status status(WorkKind kind) {
    Lane lane = lane(kind);
    return new Status(cores(kind), lane.bytesPerSecond(), lane.hold(nanoTime.getAsLong()), lane.cpuNanos(),
        lane.pausedNanos());
  }

  /** How long the event loops have recently waited when they missed the target; zero while no work runs. */
  public synchronized Duration loopDelay() {
    return Duration.ofNanos(share.lateNanos());
  }

  synchronized boolean hasWork() {
    return activeKinds(nanoTime.getAsLong()) > 0;
  }

  synchronized boolean needsProbes() {
    return hasWork() && protectsClients(nanoTime.getAsLong());
  }

  /** An event loop has waited this long to run a task. */
  synchronized void probed(long delayNanos) {
    share.probed(delayNanos, usedCores, policy);
  }

  /** Conditions and regulators take locks of their own, so they run outside this monitor. */
  public void review() {
    Set<WorkKind> found = EnumSet.noneOf(WorkKind.class);
    for (Urgency each : urgencies) {
      if (isActive(each.kind) && each.condition.getAsBoolean()) {
        found.add(each.kind);
      }
    }
    update(found);
    regulators.forEach(Runnable::run);
  }

  private synchronized void update(Set<WorkKind> nowUrgent) {
    urgent = nowUrgent;
    long now = nanoTime.getAsLong();
    long cpuNanos = 0;
    for (Lane lane : lanes.values()) {
      cpuNanos += lane.cpuNanos();
    }
    usedCores += ((double) (cpuNanos - reviewedCpuNanos) / (double) Math.max(1, now - reviewedAt) - usedCores)
        / USE_MEMORY;
    reviewedCpuNanos = cpuNanos;
    reviewedAt = now;
    if (!hasWork()) {
      share.reset();
    }
  }

  private synchronized boolean isActive(WorkKind kind) {
    return lane(kind).isActive(nanoTime.getAsLong());
  }

  private boolean protectsClients(long now) {
    return policy.targetDelay().isPositive() && now - clientsUntil < 0;
  }

  private int activeKinds(long now) {
    int active = 0;
    for (Lane lane : lanes.values()) {
      active += lane.isActive(now) ? 1 : 0;
    }
    return active;
  }

  private Lane lane(WorkKind kind) {
    return Objects.requireNonNull(lanes.get(kind));
  }
}
