package io.pika.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Pause;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;

/** Changes and reads the key groups of one table on a thread of its own, and compares every reply with the model. */
final class ModelClient implements AutoCloseable {
  private static final int GROUPS = 24;
  private static final int READ_EVERY = 100;
  private static final long THINK_MS = 40;
  private static final long RETRY_MS = 1000;

  private final DiskCluster disks;
  private final String table;
  private final Random random;
  private final RespConnection model;
  private final List<KeyGroup> groups;
  private final ReentrantLock turn = new ReentrantLock(true);
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicInteger streak = new AtomicInteger();
  private final Queue<String> errors = new ConcurrentLinkedQueue<>();
  private final FutureTask<Boolean> task = new FutureTask<>(this::run, true);
  private volatile boolean closed;

  /** What the table held at one time. */
  record Snapshot(Instant at, Map<KeyGroup, String> contents) {
    void assertEqualTo(RespConnection client) throws IOException {
      for (Map.Entry<KeyGroup, String> group : contents.entrySet()) {
        assertThat(group.getKey().content(client)).as("the contents at %s", at).isEqualTo(group.getValue());
      }
    }
  }

  ModelClient(DiskCluster disks, String table, Random random, RespConnection model) {
    this.disks = disks;
    this.table = table;
    this.random = random;
    this.model = model;
    groups = IntStream.range(0, GROUPS).mapToObj(i -> new KeyGroup("{" + table + i + "}", random, model))
        .toList();
    Thread.ofPlatform().daemon().name(table).start(task);
  }

  private void run() {
    while (!closed) {
      try (RespConnection client = disks.connect(table)) {
        while (!closed) {
          step(client);
          Pause.millis(THINK_MS);
        }
      } catch (IOException failure) {
        streak.set(0);
        errors.add(String.valueOf(failure.getMessage()));
        Pause.millis(RETRY_MS);
      }
    }
  }

  private void step(RespConnection client) throws IOException {
    turn.lock();
    try {
      KeyGroup group = groups.get(random.nextInt(GROUPS));
      if (group.isInDoubt()) {
        group.probe(client);
        streak.incrementAndGet();
      } else if (random.nextInt(READ_EVERY) == 0) {
        group.settle(client);
      } else {
        group.change(client);
        acknowledged.incrementAndGet();
        streak.incrementAndGet();
      }
    } finally {
      turn.unlock();
    }
  }

  /** Holds the load and compares all keys with the model. The cluster must be healthy. */
  Snapshot verify() throws IOException {
    throwIfFailed();
    turn.lock();
    try (RespConnection client = disks.connect(table)) {
      Map<KeyGroup, String> contents = new LinkedHashMap<>();
      Instant at = Instant.now().truncatedTo(ChronoUnit.MILLIS);
      for (KeyGroup group : groups) {
        group.settle(client);
        contents.put(group, group.expected());
      }
      return new Snapshot(at, contents);
    } finally {
      turn.unlock();
    }
  }

  /** Starts counting anew for {@link #isServed}. */
  void mark() {
    streak.set(0);
  }

  /** Whether enough writes in a row have succeeded since the mark to have reached every slot. */
  boolean isServed() {
    throwIfFailed();
    return streak.get() >= GROUPS;
  }

  private void throwIfFailed() {
    if (task.state() == Future.State.FAILED) {
      throw new IllegalStateException(table + " differs from the model", task.exceptionNow());
    }
  }

  String table() {
    return table;
  }

  long acknowledged() {
    return acknowledged.get();
  }

  /** The errors since the last call, with their counts. */
  Map<String, Integer> takeErrors() {
    Map<String, Integer> counts = new TreeMap<>();
    for (String error = errors.poll(); error != null; error = errors.poll()) {
      counts.merge(error, 1, Integer::sum);
    }
    return counts;
  }

  @Override
  public void close() throws IOException {
    closed = true;
    model.close();
  }
}
