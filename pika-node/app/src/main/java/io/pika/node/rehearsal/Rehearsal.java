package io.pika.node.rehearsal;

import io.pika.core.topology.Topology;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a pool process rehearses: while the machine has idle cores, up to a time limit, and never after a table is assigned.
 *
 * <p>It pauses instead of lowering thread priorities. Most of the CPU time goes to the JIT compiler's threads, which the tenant needs later,
 * and an unprivileged process cannot raise a priority again. See docs/internals/compute.md.
 */
public final class Rehearsal implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);
  /** Between two checks of the machine's load. */
  private static final Duration SLICE = Duration.ofMillis(250);
  /** The compiler is the bottleneck, and needs only enough calls to keep its queue filled. */
  private static final Duration STEP_PAUSE = Duration.ofMillis(3);
  /** A topology change may be a wake on another process. It ends a slice, but only so often, so that a busy cluster still rehearses. */
  private static final Duration YIELD_INTERVAL = Duration.ofSeconds(1);
  /** Closing the sandbox takes CPU time, which the wake needs first. */
  private static final Duration CLOSE_DELAY = Duration.ofSeconds(1);
  /** On a busy machine the rehearsal is given up after this multiple of its time limit. */
  private static final int MAX_STRETCH = 20;
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  /** A private copy of the request path. One thread uses it. */
  public interface Sandbox extends AutoCloseable {
    /** Runs a few milliseconds of the workload. */
    void step() throws IOException, InterruptedException;

    @Override
    void close() throws IOException;
  }

  /** Opens the sandbox when the first step is due. */
  public interface Opener {
    Sandbox open() throws IOException, InterruptedException;
  }

  /**
   * The process around a rehearsal.
   *
   * @param self this node's id
   * @param hasIdleCores whether other processes have left room since the previous call
   * @param releaseMemory called after the sandbox is closed, unless the process has a table by then
   */
  public record Host(int self, Topology topology, BooleanSupplier hasIdleCores, Runnable releaseMemory) {}

  private final Host host;
  private final Opener opener;
  private final Duration limit;
  private final Thread thread = Thread.ofPlatform().daemon().name("rehearsal").unstarted(this::run);
  /** A table was assigned, or the process stops. */
  private final CountDownLatch ended = new CountDownLatch(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private long yieldedAtNanos = System.nanoTime() - YIELD_INTERVAL.toNanos();

  /** The limit counts only the time spent rehearsing. With zero, nothing is started. */
  public Rehearsal(Host host, Opener opener, Duration limit) {
    this.host = host;
    this.opener = opener;
    this.limit = limit;
  }

  /** Returns at once. */
  public void start() {
    if (limit.isPositive()) {
      host.topology.listen(_ -> endIfAssigned());
      endIfAssigned();
      thread.start();
    }
  }

  private void endIfAssigned() {
    if (ended.getCount() > 0
        && host.topology.tables().stream().anyMatch(table -> table.hasCompute(host.self))) {
      ended.countDown();
    }
  }

  private void run() {
    long deadlineNanos = System.nanoTime() + limit.multipliedBy(MAX_STRETCH).toNanos();
    try {
      if (awaitIdleCores(deadlineNanos)) {
        rehearse(deadlineNanos);
        if (ended.getCount() > 0) {
          host.releaseMemory.run();
        }
      }
    } catch (IOException | RuntimeException failure) {
      LOG.warn("the warm-up workload failed, so a table will start more slowly on this process", failure);
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  private void rehearse(long deadlineNanos) throws IOException, InterruptedException {
    Duration spent = Duration.ZERO;
    try (Sandbox sandbox = opener.open()) {
      boolean goOn = true;
      while (goOn) {
        long started = System.nanoTime();
        boolean whole = runSlice(sandbox);
        spent = spent.plusNanos(System.nanoTime() - started);
        goOn = spent.compareTo(limit) < 0
            && ((whole && host.hasIdleCores.getAsBoolean()) || awaitIdleCores(deadlineNanos));
      }
      if (ended.getCount() == 0) {
        boolean _ = closed.await(CLOSE_DELAY.toNanos(), TimeUnit.NANOSECONDS);
      }
    }
    LOG.info("the warm-up workload ran for {} ms", spent.toMillis());
  }

  /** Returns false if it was cut short. */
  private boolean runSlice(Sandbox sandbox) throws IOException, InterruptedException {
    long started = System.nanoTime();
    long version = host.topology.version();
    while (pause(STEP_PAUSE)) {
      long now = System.nanoTime();
      if (host.topology.version() != version && now - yieldedAtNanos > YIELD_INTERVAL.toNanos()) {
        yieldedAtNanos = now;
        return false;
      }
      sandbox.step();
      if (System.nanoTime() - started > SLICE.toNanos()) {
        return true;
      }
    }
    return false;
  }

  /** Waits for at least one slice. The random part lets the pool processes of one machine take turns. */
  private boolean awaitIdleCores(long deadlineNanos) throws InterruptedException {
    boolean _ = host.hasIdleCores.getAsBoolean();
    while (pause(SLICE.plusNanos(ThreadLocalRandom.current().nextLong(SLICE.toNanos())))
        && System.nanoTime() - deadlineNanos < 0) {
      if (host.hasIdleCores.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }

  /** Returns false at once if the rehearsal has ended. */
  private boolean pause(Duration time) throws InterruptedException {
    return !ended.await(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Waits until the sandbox is closed, because its files lie in the node's directory. */
  @Override
  public void close() {
    ended.countDown();
    closed.countDown();
    try {
      thread.join(STOP_TIMEOUT.toMillis());
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }
}
