package io.pika.core.disk;

import io.pika.core.time.TimeoutClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes and syncs one byte of an unlinked file at intervals, so that a stall is seen whichever other thread it blocks. Only the probe's
 * own thread uses the disk. Thread-safe.
 */
public final class DiskProbe implements AutoCloseable {
  /** A disk that has been silent for this long gets no new work. */
  public static final int SLOW_MS = 2_000;
  /** Its work moves after this long. By then, every process that shares the disk has reported it as slow. */
  public static final int STALLED_MS = 5_000;
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final long FULL_BYTES = 16L << 20;

  private final Path directory;
  private final TimeoutClock clock;
  private final Thread thread = Thread.ofPlatform().daemon().name("disk-probe").unstarted(this::run);
  /** When the first attempt since the last successful one began; null if there has been none. */
  private volatile @Nullable Long unansweredSinceNanos;
  private volatile long freeBytes = Long.MAX_VALUE;
  private volatile String error = "";
  private @Nullable FileChannel file;

  DiskProbe(Path directory, TimeoutClock clock) {
    this.directory = directory;
    this.clock = clock;
  }

  public static DiskProbe start(Path directory) {
    DiskProbe probe = new DiskProbe(directory, TimeoutClock.system());
    probe.thread.start();
    return probe;
  }

  /** How long writes have blocked or failed, without the time for which the process was paused or may have waited for a CPU. */
  public int stalledMs() {
    Long since = unansweredSinceNanos;
    return since == null
        ? 0
        : Math.clamp(TimeUnit.NANOSECONDS.toMillis(clock.nanos() - since) - clock.extensionMs(), 0,
            Integer.MAX_VALUE);
  }

  /** As of the last probe. */
  public long freeBytes() {
    return freeBytes;
  }

  public boolean isFull() { return freeBytes < FULL_BYTES; }

  /** Describes a stall for the operator. */
  public Optional<String> stall() {
    String cause = error;
    return stalledMs() < STALLED_MS
        ? Optional.empty()
        : Optional
            .of("the disk of " + directory + (cause.isEmpty() ? " is stalled" : " refuses writes: " + cause));
  }

  private void run() {
    try {
      while (true) {
        probe();
        Thread.sleep(INTERVAL);
      }
    } catch (InterruptedException closed) {
      closeFile();
    }
  }

  void probe() {
    if (unansweredSinceNanos == null) {
      unansweredSinceNanos = clock.nanos();
    }
    try {
      freeBytes = FreeSpace.of(directory);
      if (!isFull()) {
        write();
      }
      unansweredSinceNanos = null;
      error = "";
    } catch (IOException failure) {
      error = failure.toString();
      closeFile();
    }
  }

  private void write() throws IOException {
    if (file == null) {
      file = FileChannel.open(directory.resolve("disk-probe"), StandardOpenOption.CREATE,
          StandardOpenOption.WRITE,
          StandardOpenOption.DELETE_ON_CLOSE);
    }
    file.write(ByteBuffer.allocate(1), 0);
    file.force(false);
  }

  private void closeFile() {
    try (var _ = file) {
      file = null;
    } catch (IOException failure) {
      error = failure.toString();
    }
  }

  /** Does not wait: an interrupt blocks while its thread is in a stalled write. */
  @Override
  public void close() {
    Thread.ofPlatform().daemon().name("disk-probe-stop").start(thread::interrupt);
  }
}
