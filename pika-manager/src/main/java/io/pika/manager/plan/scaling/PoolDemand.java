package io.pika.manager.plan.scaling;

import java.util.ArrayDeque;
import java.util.Deque;

/** How many idle nodes would have served the largest recent burst of assignments without waiting for a process to start. */
public final class PoolDemand {
  /** About the time that it takes to replace a node. */
  private static final long BURST_MS = 10_000;

  private final long windowMs;
  private final Deque<Long> takenAtMs = new ArrayDeque<>();
  /** Oldest and largest first: a burst is dropped once a later one is as large. */
  private final Deque<Burst> bursts = new ArrayDeque<>();

  private record Burst(int nodes, long atMs) {}

  public PoolDemand(long windowMs) {
    this.windowMs = windowMs;
  }

  /** An idle node got its first table. */
  public void taken(long nowMs) {
    takenAtMs.removeIf(atMs -> nowMs - atMs >= BURST_MS);
    takenAtMs.add(nowMs);
    bursts.removeIf(burst -> burst.nodes <= takenAtMs.size());
    bursts.add(new Burst(takenAtMs.size(), nowMs));
  }

  public int nodes(long nowMs) {
    bursts.removeIf(burst -> nowMs - burst.atMs >= windowMs);
    return bursts.isEmpty() ? 0 : bursts.getFirst().nodes;
  }
}
