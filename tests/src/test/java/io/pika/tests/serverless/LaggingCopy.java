package io.pika.tests.serverless;

import io.pika.core.bytes.Bytes;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Replicates a directory store as a bucket's replication does: each put and delete arrives after a random delay of its own. */
final class LaggingCopy implements AutoCloseable {
  private static final int TICK_MS = 50;
  private static final int MAX_DELAY_TICKS = 30;

  /** Without content, it is a delete. */
  private record Change(String key, @Nullable Bytes content, long dueTick) {}

  private final Path source;
  private final Path target;
  private final Random random;
  private final Set<String> known = new HashSet<>();
  private final List<Change> pending = new ArrayList<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private Predicate<String> held = _ -> false;
  private long tick;

  LaggingCopy(Path source, Path target, long seed) {
    this.random = new Random(seed);
    this.source = source;
    this.target = target;
    var _ = timer.scheduleWithFixedDelay(this::step, 0, TICK_MS, TimeUnit.MILLISECONDS);
  }

  /** Changes of the matching keys wait until the next call. */
  synchronized void hold(Predicate<String> keys) {
    held = keys;
  }

  private synchronized void step() {
    tick++;
    List<String> keys = keysBelow(source.toFile()).toList();
    keys.stream().filter(key -> !known.contains(key)).forEach(this::read);
    for (String gone : known.stream().filter(key -> !keys.contains(key)).toList()) {
      known.remove(gone);
      pending.add(new Change(gone, null, tick + random.nextInt(MAX_DELAY_TICKS)));
    }
    // Only the changes of one key keep their order.
    Set<String> waiting = new HashSet<>();
    for (Change change : List.copyOf(pending)) {
      if (change.dueTick <= tick && !held.test(change.key) && !waiting.contains(change.key)
          && apply(change)) {
        pending.remove(change);
      } else {
        waiting.add(change.key);
      }
    }
  }

  private Stream<String> keysBelow(File directory) {
    return Stream.ofNullable(directory.listFiles()).flatMap(Stream::of)
        .filter(file -> !file.getName().startsWith("."))
        .flatMap(file -> file.isDirectory()
            ? keysBelow(file)
            : Stream.of(source.relativize(file.toPath()).toString()));
  }

  private void read(String key) {
    try {
      pending.add(new Change(key, Bytes.of(Files.readAllBytes(source.resolve(key))),
          tick + random.nextInt(MAX_DELAY_TICKS)));
      known.add(key);
    } catch (NoSuchFileException deleted) {
      known.remove(key);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** False if the standby has just removed an empty directory on the way. */
  private boolean apply(Change change) {
    Path file = target.resolve(change.key);
    try {
      if (change.content == null) {
        Files.deleteIfExists(file);
      } else {
        Files.createDirectories(file.getParent());
        Files.move(Files.write(target.resolveSibling("arriving"), change.content.array()), file,
            StandardCopyOption.ATOMIC_MOVE);
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    timer.close();
  }
}
