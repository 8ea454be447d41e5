package io.pika.node.store.slot;

import io.pika.node.store.api.TooMuchWorkException;
import io.pika.node.store.engine.ReadBudget;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.memtable.MemtableCursor;
import java.time.InstantSource;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts what a batch has cost, in looks into the store: one for each key that is read, written or passed by a walk, and
 * one more for each {@value #BYTES_PER_STEP} bytes of a value. A thread that others wait for sets a bound, and whatever
 * goes beyond it is cut off where it stands: it must be able to run again from the start, somewhere else. If the disk is
 * slow, or there are none but slow steps, time is up before. One thread.
 */
public final class WorkMeter implements ReadBudget {
  public static final long UNBOUNDED = Long.MAX_VALUE;
  private static final int BYTES_PER_STEP = 1 << 10;
  private static final int COPIED_PER_STEP = 16;
  private static final long MOST_MS = 25;
  /** Steps between two looks at the clock. */
  private static final int LOOK_EVERY = 64;

  /** The heap that a row takes beside its bytes. */
  private static final int ROW_BYTES = 64;
  private static final int REPORT_EVERY_BYTES = 256 << 10;

  /** What a read from a storage server in this process counts as, and how long all of them may take. Later ones are fetched without the locks. */
  private static final int STEPS_PER_READ = 24;
  private static final long MAX_READ_NANOS = 10_000_000;

  private final InstantSource clock;
  private long readNanos;
  private long left = UNBOUNDED;
  private long untilMs = Long.MAX_VALUE;
  private int sinceLook;
  private long spent;
  private long touchedBytes;
  private long nextReportBytes = Long.MAX_VALUE;
  private LongConsumer watcher = _ -> {};

  public WorkMeter(InstantSource clock) {
    this.clock = clock;
  }

  /** For work on threads that nobody waits for. */
  public static WorkMeter unbounded() {
    return new WorkMeter(InstantSource.system());
  }

  /** The argument of {@link #bound} for a worker: any number of steps, within the given time. */
  public static long within(long millis) {
    return -millis;
  }

  /** All steps so far, with or without a bound. */
  public long spent() {
    return spent;
  }

  public void bound(long steps) {
    if (steps < 0) {
      left = UNBOUNDED;
      untilMs = clock.millis() - steps;
      return;
    }
    left = steps;
    untilMs = steps == UNBOUNDED ? Long.MAX_VALUE : clock.millis() + MOST_MS;
  }

  /** Tells now and then how much memory all the rows read and written would take. The listener may throw {@link TooMuchWorkException}. */
  public void watch(LongConsumer listener) {
    watcher = listener;
    nextReportBytes = touchedBytes + REPORT_EVERY_BYTES;
  }

  public boolean isBounded() { return left != UNBOUNDED; }

  /** Runs something that is not counted. */
  public void pause(Runnable work) {
    long steps = left;
    long until = untilMs;
    long report = nextReportBytes;
    bound(UNBOUNDED);
    nextReportBytes = Long.MAX_VALUE;
    try {
      work.run();
    } finally {
      left = steps;
      untilMs = until;
      nextReportBytes = report;
    }
  }

  public void step() {
    touch(ROW_BYTES);
    spend(1);
  }

  /** The bytes of a value, without the step to it. */
  void bytes(int length) {
    touch(length);
    spend(length / BYTES_PER_STEP);
  }

  public void step(byte[] value) {
    touch((long) ROW_BYTES + value.length);
    spend(1 + value.length / BYTES_PER_STEP);
  }

  /** Entries of the write tier that are about to be copied. */
  public void copy(int entries) {
    spend(entries / COPIED_PER_STEP);
  }

  /** Entries of the write buffer that a range delete is about to remove one by one. */
  public void remove(@Nullable Memtable layer, byte[] from, byte[] to) {
    if (isBounded()) {
      MemtableCursor entries = new MemtableCursor(layer, from, to);
      for (byte[] key = entries.ceiling(from); key != null; key = entries.higher(key)) {
        step();
      }
    }
  }

  /** A key that was looked up. */
  public byte @Nullable [] read(byte @Nullable [] found) {
    touch(found == null ? 0 : (long) ROW_BYTES + found.length);
    spend(found == null ? 1 : 1 + found.length / BYTES_PER_STEP);
    return found;
  }

  /** What the store does not see, and may have taken longer than it says: the clock is looked at. */
  public void other(int steps) {
    sinceLook = LOOK_EVERY;
    spend(steps);
  }

  @Override
  public boolean allowsRead() {
    return readNanos < MAX_READ_NANOS;
  }

  /** Never throws, so that the read is not lost. The next step may. */
  @Override
  public void chargeRead(long nanos) {
    readNanos += nanos;
    spent += STEPS_PER_READ;
    left -= left == UNBOUNDED ? 0 : STEPS_PER_READ;
  }

  /** For a batch that is used again. */
  public void renewReads() {
    readNanos = 0;
  }

  /** Until {@link #renewReads}, a key that is not cached is a miss. */
  public void forbidReads() {
    readNanos = MAX_READ_NANOS;
  }

  private void touch(long bytes) {
    touchedBytes += bytes;
    if (touchedBytes >= nextReportBytes) {
      nextReportBytes = touchedBytes + REPORT_EVERY_BYTES;
      watcher.accept(touchedBytes);
    }
  }

  private void spend(int steps) {
    spent += steps;
    if (untilMs == Long.MAX_VALUE) {
      return;
    }
    left -= left == UNBOUNDED ? 0 : steps;
    sinceLook += Math.clamp(steps, 1, LOOK_EVERY);
    if (left < 0 || sinceLook >= LOOK_EVERY && isTimeUp()) {
      throw new TooMuchWorkException();
    }
  }

  private boolean isTimeUp() {
    sinceLook = 0;
    return clock.millis() > untilMs;
  }
}
