package io.pika.core.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What files say, read again when they have changed, as they do when a certificate is renewed. Whoever asks looks, so there is no thread for it.
 * New files that cannot be used, as between the writing of the one and the other, leave the old ones in use. Thread-safe.
 */
final class Reread<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Reread.class);
  private static final long LOOK_NANOS = Duration.ofSeconds(5).toNanos();

  private final List<Path> files;
  private final Reader<T> reader;
  private final LongSupplier nanoTime;
  private volatile Version<T> current;
  private volatile long lookedNanos;

  interface Reader<T> {
    /** An IOException says what is wrong with the files. */
    T read() throws IOException;
  }

  /**
   * @param number from 1
   * @param before what somebody may still be at who began with it
   */
  record Version<T>(int number, List<FileTime> times, T value, @Nullable T before) {}

  Reread(List<Path> files, Reader<T> reader, LongSupplier nanoTime) throws IOException {
    this.files = List.copyOf(files);
    this.reader = reader;
    this.nanoTime = nanoTime;
    this.lookedNanos = nanoTime.getAsLong();
    this.current = new Version<>(1, times(), reader.read(), null);
  }

  private List<FileTime> times() throws IOException {
    List<FileTime> times = new ArrayList<>();
    for (Path file : files) {
      times.add(Files.getLastModifiedTime(file));
    }
    return times;
  }

  /** Looks at the files if nobody has for some seconds. */
  Version<T> current() {
    long now = nanoTime.getAsLong();
    if (now - lookedNanos >= LOOK_NANOS) {
      lookedNanos = now;
      look();
    }
    return current;
  }

  /** Without looking. */
  Version<T> known() {
    return current;
  }

  private synchronized void look() {
    Version<T> known = current;
    try {
      List<FileTime> times = times();
      if (!times.equals(known.times())) {
        current = new Version<>(known.number() + 1, times, reader.read(), known.value());
        LOG.info("reloaded {}", files.getFirst());
      }
    } catch (IOException trouble) {
      LOG.warn("cannot reload {}, so its previous contents stay in use: {}", files.getFirst(),
          trouble.getMessage());
    }
  }
}
