package io.pika.node.admission;

import io.pika.core.rate.WorkKind;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.locks.LockSupport;

/**
 * Divides one thread's background work into slices, and pauses after each for as long as the {@link AdmissionController} says. The caller must
 * hold no lock that clients need. An interrupt ends a pause, and stays set.
 */
public final class Pacer {
  /** Shorter than a scheduler's time slice, so that an event loop on the same core soon gets its turn. */
  static final long SLICE_NANOS = 500_000;

  private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
  private final AdmissionController controller;
  private final WorkKind kind;
  private long sliceStart = System.nanoTime();
  private long chargedCpuNanos = threads.getCurrentThreadCpuTime();

  Pacer(AdmissionController controller, WorkKind kind) {
    this.controller = controller;
    this.kind = kind;
  }

  /** Ends the slice if it is used up. Cheap enough to call for every key. */
  public void checkpoint() {
    if (System.nanoTime() - sliceStart >= SLICE_NANOS) {
      endSlice(0);
    }
  }

  /** The bytes count against the limit of its kind of work. */
  public void endSlice(long bytes) {
    long cpuNanos = threads.getCurrentThreadCpuTime();
    long now = System.nanoTime();
    // A virtual thread has no CPU clock.
    long end = now
        + controller.charge(kind, cpuNanos < 0 ? now - sliceStart : cpuNanos - chargedCpuNanos, bytes);
    chargedCpuNanos = cpuNanos;
    while (end - now > 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(end - now);
      now = System.nanoTime();
    }
    sliceStart = now;
  }
}
