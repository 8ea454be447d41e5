package io.pika.tests.bench.server;

import java.time.Duration;

/** Waits until a server has done what its last load left behind, so that it does not disturb the next one's turn. */
public final class Quiet {
  private static final Duration LOOK = Duration.ofMillis(100);
  private static final double IDLE_SHARE_OF_A_CORE = 0.15;
  /** The heartbeats of a whole cluster exceed that share. */
  private static final double IDLE_SHARE_PER_PROCESS = 0.05;
  private static final int CLUSTER_SAMPLES = 4;
  /** What compacts also waits for the disk now and then. */
  private static final int LOOKS_IN_A_ROW = 10;

  private Quiet() {}

  /** Until the server takes next to nothing of the processor; not longer than that. */
  public static void await(Target target, Duration longest) throws InterruptedException {
    await(target, longest, LOOKS_IN_A_ROW);
  }

  /** Takes fewer samples, because among many processes one is often briefly busy. */
  public static void awaitCluster(Target cluster, Duration longest) throws InterruptedException {
    await(cluster, longest, CLUSTER_SAMPLES);
  }

  /** @param samples how many consecutive samples of 100 ms must be idle */
  public static void await(Target target, Duration longest, int samples) throws InterruptedException {
    long deadline = System.nanoTime() + longest.toNanos();
    double before = target.figures().cpuSeconds();
    double idleShare = Math.max(IDLE_SHARE_OF_A_CORE, IDLE_SHARE_PER_PROCESS * target.pids().size());
    int quiet = 0;
    while (quiet < samples && System.nanoTime() < deadline) {
      Thread.sleep(LOOK);
      double now = target.figures().cpuSeconds();
      quiet = now - before <= idleShare * LOOK.toMillis() / 1000 ? quiet + 1 : 0;
      before = now;
    }
  }
}
