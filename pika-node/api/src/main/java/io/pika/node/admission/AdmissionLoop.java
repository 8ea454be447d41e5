package io.pika.node.admission;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that drives an {@link AdmissionController}. It probes the event loops only while clients and background work compete. */
public final class AdmissionLoop implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AdmissionLoop.class);
  private static final long PROBE_MS = 10;
  private static final long REVIEW_MS = 100;
  private static final long IDLE_REVIEW_MS = 1000;
  /** Clients count as present for this many reviews after their last request. */
  private static final int CLIENT_MEMORY = 3;

  private final AdmissionController controller;
  private final List<Probe> probes;
  private final LongSupplier traffic;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Thread thread = Thread.ofPlatform().daemon().name("admission").unstarted(this::run);
  private long lastTraffic;

  /** The traffic is any count that grows while the node serves clients. */
  public AdmissionLoop(AdmissionController controller, List<? extends Executor> loops, LongSupplier traffic) {
    this.controller = controller;
    this.probes = loops.stream().map(Probe::new).toList();
    this.traffic = traffic;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    try {
      while (closed.getCount() > 0) {
        boolean hasTraffic = review();
        if (controller.needsProbes()) {
          probeUntilReview();
        } else {
          pause(hasTraffic || controller.hasWork() ? REVIEW_MS : IDLE_REVIEW_MS);
        }
      }
    } catch (InterruptedException | RejectedExecutionException stopping) {
      LOG.debug("Admission control ends because the node stops", stopping);
    }
  }

  /** Returns whether clients have sent anything since the last review. */
  private boolean review() {
    long before = lastTraffic;
    lastTraffic = traffic.getAsLong();
    if (lastTraffic != before) {
      controller.servedClients(Duration.ofMillis(CLIENT_MEMORY * REVIEW_MS));
    }
    try {
      controller.review();
    } catch (RuntimeException failure) {
      LOG.warn("Cannot adjust the pace of background work: {}", failure.toString());
    }
    return lastTraffic != before;
  }

  private void probeUntilReview() throws InterruptedException {
    for (long ms = 0; ms < REVIEW_MS; ms += PROBE_MS) {
      probes.forEach(Probe::send);
      long dueAt = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PROBE_MS);
      pause(PROBE_MS);
      // Probes leave only while this thread has a core, which it then frees for them. So its own wait counts too.
      long longest = System.nanoTime() - dueAt;
      for (Probe probe : probes) {
        longest = Math.max(longest, probe.delayNanos());
      }
      controller.probed(longest);
    }
  }

  private void pause(long millis) throws InterruptedException {
    boolean _ = closed.await(millis, TimeUnit.MILLISECONDS);
  }

  /** Waits for the thread, because its regulators use the store. */
  @Override
  public void close() throws InterruptedException {
    closed.countDown();
    thread.join();
  }

  /** An empty task. It waits as a request would: for the loop to get a core, and then for the work ahead of it. */
  private static final class Probe implements Runnable {
    private static final long PENDING = -1;

    private final Executor loop;
    private long sentAt;
    private volatile long delayNanos;

    Probe(Executor loop) {
      this.loop = loop;
    }

    void send() {
      if (delayNanos != PENDING) {
        sentAt = System.nanoTime();
        delayNanos = PENDING;
        loop.execute(this);
      }
    }

    @Override
    public void run() {
      delayNanos = System.nanoTime() - sentAt;
    }

    long delayNanos() {
      long measured = delayNanos;
      return measured == PENDING ? System.nanoTime() - sentAt : measured;
    }
  }
}
