package io.pika.manager.plan.scaling;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/** How many idle nodes would have served the largest recent burst of assignments without waiting for a process to start. */
public final class PoolDemand {
  /** About the time that it takes to replace a node. */
  private static final long BURST_MS = 10_000;

  private final Bounds bounds;
  private final long startedAtMs;
  private final Deque<Long> takenAtMs = new ArrayDeque<>();
  /** Oldest and largest first: a burst is dropped once a later one is as large. */
  private final Deque<Burst> bursts = new ArrayDeque<>();
  private int assigned;

  /** The idle nodes to keep. The size is fixed unless the maximum is above the minimum. */
  public record Bounds(int min, int max, Duration window) {
    public static Bounds fixed(int size) {
      return new Bounds(size, size, Duration.ZERO);
    }
  }

  private record Burst(int nodes, long atMs) {}

  public PoolDemand(Bounds bounds, int assignedNodes, long nowMs) {
    this.bounds = bounds;
    this.assigned = assignedNodes;
    this.startedAtMs = nowMs;
  }

  /** Call it whenever the number of nodes with tables may have changed, and periodically. */
  public void observe(int assignedNodes, long nowMs) {
    takenAtMs.removeIf(atMs -> nowMs - atMs >= BURST_MS);
    for (int node = assigned; node < assignedNodes; node++) {
      takenAtMs.add(nowMs);
      bursts.removeIf(burst -> burst.nodes <= takenAtMs.size());
      bursts.add(new Burst(takenAtMs.size(), nowMs));
    }
    assigned = assignedNodes;
    bursts.removeIf(burst -> nowMs - burst.atMs >= bounds.window.toMillis());
  }

  public int size() {
    return Math.max(bounds.min, Math.min(bounds.max, bursts.isEmpty() ? 0 : bursts.getFirst().nodes));
  }

  /** Whether idle nodes beyond the size should stop. A new manager first observes a full window. */
  public boolean allowsShrink(long nowMs) {
    return bounds.max > bounds.min && nowMs - startedAtMs >= bounds.window.toMillis();
  }
}
