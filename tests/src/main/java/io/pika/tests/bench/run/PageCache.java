package io.pika.tests.bench.run;

import io.pika.node.log.disk.FileHints;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** What the operating system has of a node's files. A machine with more memory than its node keeps them all, and no read comes to the disk. */
public enum PageCache {
  /** All are read before: it has as much as it has room for. */
  WARM,
  /** It is made to forget them all the time. */
  COLD;

  private static final long FORGET_MS = 250;

  /** Until it is closed. */
  record Kept(ScheduledExecutorService thread) implements AutoCloseable {
    @Override
    public void close() {
      thread.close();
    }
  }

  Kept keep(Path directory) throws IOException {
    if (this == WARM) {
      read(directory);
    } else if (files(directory).stream().noneMatch(FileHints::evict)) {
      throw new IOException("this system cannot be made to forget the files in " + directory);
    }
    Kept kept = new Kept(Executors.newSingleThreadScheduledExecutor());
    if (this == COLD) {
      var _ = kept.thread.scheduleWithFixedDelay(() -> files(directory).forEach(FileHints::evict), 0,
          FORGET_MS, TimeUnit.MILLISECONDS);
    }
    return kept;
  }

  private static void read(Path directory) throws IOException {
    for (Path file : files(directory)) {
      try (InputStream in = Files.newInputStream(file)) {
        in.transferTo(OutputStream.nullOutputStream());
      } catch (NoSuchFileException _) {
        // Compacted meanwhile: what took its place has just been written.
      }
    }
  }

  private static List<Path> files(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(Files::isRegularFile).toList();
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    }
  }
}
