package io.pika.core.time;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/**
 * Notices pauses and CPU starvation by how late a sleeping thread wakes, as jHiccup does.
 *
 * <p>The clock stops when a sample is overdue, so a thread that runs first after a pause does not see the pause either. The extension
 * follows the recent lateness: a steady 16 ms per sample gives 5 s. A single pause adds little, however long it is.
 *
 * <p>While starvation lasts, the extension also keeps growing. A garbage collection can then stop one process for 20 s, during which the
 * others wait for it and are hardly late at all. A long {@link RunQueue} shows such starvation sooner than lateness does.
 */
public final class PauseMonitor implements TimeoutClock, MeterBinder {
  static final Duration INTERVAL = Duration.ofMillis(100);
  /** How far the clock runs past a sample. */
  private static final long MAX_STEP_NANOS = 2 * INTERVAL.toNanos();
  /** The rest of a longer pause counts, so that no request is replayed after its stored reply has been deleted. */
  private static final long MAX_PAUSE_NANOS = Duration.ofMinutes(30).toNanos();
  /** Waiting for another thread's time slice is no sign of overload. */
  private static final long IGNORED_LATENESS_NANOS = Duration.ofMillis(6).toNanos();
  private static final long MAX_LATENESS_NANOS = Duration.ofMillis(200).toNanos();
  private static final int LATENESS_FACTOR = 10;
  /** Each sample takes this fraction off the extension, which halves it in 3.5 s. */
  private static final int DECAY_DIVISOR = 50;
  private static final long STARVED_NANOS = Duration.ofSeconds(5).toNanos();
  private static final long RECOVERED_NANOS = Duration.ofSeconds(1).toNanos();
  /** Added with each sample while starvation lasts. */
  private static final long GROWTH_NANOS = INTERVAL.toNanos() / 2;
  /** With a long run queue, the extension grows this many times faster than time passes. */
  private static final int QUEUE_GROWTH_FACTOR = 3;
  /** Without one, each sample takes this fraction off that growth, which halves it in 0.7 s. */
  private static final int QUEUE_DECAY_DIVISOR = 10;
  private static final double NANOS_PER_SECOND = 1e9;

  private final LongSupplier nanoTime;
  private final long limitNanos;
  private final BooleanSupplier isRunQueueLong;
  private volatile Sample last;

  /**
   * What was known at one time.
   *
   * @param pausedNanos the total that the clock has skipped
   * @param recentNanos the extension for the recent lateness
   * @param lastingNanos the extension for the length of the starvation; 0 without one
   * @param queueNanos the extension for the length of the run queue
   */
  private record Sample(long atNanos, long pausedNanos, long recentNanos, long lastingNanos,
      long queueNanos) {
    boolean isStarved() { return lastingNanos > 0; }
  }

  private static final class Holder {
    static final PauseMonitor SYSTEM = new PauseMonitor(System::nanoTime, MAX_EXTENSION,
        RunQueue.of(Path.of("/proc")));

    static {
      Thread.ofPlatform().daemon().name("pause-monitor").start(SYSTEM::run);
    }
  }

  PauseMonitor(LongSupplier nanoTime, Duration limit, BooleanSupplier isRunQueueLong) {
    this.nanoTime = nanoTime;
    this.isRunQueueLong = isRunQueueLong;
    this.limitNanos = Math.min(limit.toNanos(), MAX_EXTENSION.toNanos());
    this.last = new Sample(nanoTime.getAsLong(), 0, 0, 0, 0);
  }

  public static PauseMonitor system() {
    return Holder.SYSTEM;
  }

  @Override
  public long nanos() {
    Sample sample = last;
    return sample.atNanos - sample.pausedNanos
        + Math.min(nanoTime.getAsLong() - sample.atNanos, MAX_STEP_NANOS);
  }

  @Override
  public long extensionNanos() {
    Sample sample = last;
    return Math.min(limitNanos,
        Math.max(sample.queueNanos, Math.max(sample.recentNanos, sample.lastingNanos)));
  }

  /** One thread calls this, an {@link #INTERVAL} after the previous call. */
  void sample() {
    Sample before = last;
    long now = nanoTime.getAsLong();
    long elapsed = now - before.atNanos;
    long lateness = Math.clamp(elapsed - INTERVAL.toNanos() - IGNORED_LATENESS_NANOS, 0, MAX_LATENESS_NANOS);
    long recent = Math.min(MAX_EXTENSION.toNanos(),
        before.recentNanos - Math.ceilDiv(before.recentNanos, DECAY_DIVISOR) + LATENESS_FACTOR * lateness);
    long queue = isRunQueueLong.getAsBoolean()
        ? Math.min(MAX_EXTENSION.toNanos(), before.queueNanos + QUEUE_GROWTH_FACTOR * elapsed)
        : before.queueNanos - Math.ceilDiv(before.queueNanos, QUEUE_DECAY_DIVISOR);
    boolean isStarved = Math.max(recent, queue) > (before.isStarved() ? RECOVERED_NANOS : STARVED_NANOS);
    last = new Sample(now, before.pausedNanos + Math.clamp(elapsed - MAX_STEP_NANOS, 0, MAX_PAUSE_NANOS),
        recent, isStarved ? before.lastingNanos + GROWTH_NANOS : 0, queue);
  }

  /** No timeout of the process expires without this thread, so it must neither end nor wait for the log's disk. */
  private void run() {
    while (true) {
      LockSupport.parkNanos(INTERVAL.toNanos());
      try {
        boolean wasStarved = last.isStarved();
        sample();
        if (last.isStarved() != wasStarved) {
          String message = last.isStarved()
              ? "this process is short of CPU time and extends its timeouts"
              : "this process has enough CPU time again";
          Thread.startVirtualThread(() -> LoggerFactory.getLogger(PauseMonitor.class).info(message));
        }
      } catch (OutOfMemoryError full) {
        // The next sample covers this interval too.
      }
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("process.timeout.extension", this, monitor -> monitor.extensionNanos() / NANOS_PER_SECOND)
        .baseUnit("seconds").description("Added to timeouts because the process is short of CPU time")
        .register(registry);
    FunctionCounter.builder("process.paused", this, monitor -> monitor.last.pausedNanos / NANOS_PER_SECOND)
        .baseUnit("seconds")
        .description("Time in which the process did not run, and that timeouts do not count")
        .register(registry);
  }
}
