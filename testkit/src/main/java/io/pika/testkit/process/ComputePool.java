package io.pika.testkit.process;

import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Restarts compute processes when they exit, as systemd would. The test owns them instead of the manager's provisioner, so that they keep
 * their ports and their links in the {@link ClusterNetwork}. Thread-safe.
 */
public final class ComputePool implements AutoCloseable {
  private static final long POLL_MS = 50;

  private final List<Member> members;
  private final ScheduledExecutorService supervisor = Executors
      .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("compute-pool").daemon().factory());
  private final Future<?> refills;
  private boolean refilling;

  ComputePool(List<Member> members) {
    this.members = List.copyOf(members);
    refills = supervisor.scheduleWithFixedDelay(this::refill, POLL_MS, POLL_MS, TimeUnit.MILLISECONDS);
  }

  public synchronized void startRefilling() {
    if (refills.state() == Future.State.FAILED) {
      throw new IllegalStateException("an earlier restart of a compute node failed", refills.exceptionNow());
    }
    refilling = true;
    refill();
  }

  /** No process is started after this returns. */
  public synchronized void stopRefilling() {
    refilling = false;
  }

  /** Kills a compute node and deletes its directory before it is restarted. */
  public synchronized void destroy(Member compute) {
    compute.kill();
    TestCluster.delete(compute.dir());
  }

  private synchronized void refill() {
    if (refilling) {
      members.stream().filter(member -> !member.isAlive()).forEach(Member::launch);
    }
  }

  @Override
  public void close() {
    stopRefilling();
    supervisor.shutdownNow();
  }
}
