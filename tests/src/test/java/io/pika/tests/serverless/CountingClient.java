package io.pika.tests.serverless;

import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A light load on one table: increments a counter and reads it back, and records every reply that is not the expected count. */
final class CountingClient implements AutoCloseable {
  private static final long THINK_MS = 50;
  private static final int MAX_FAILURES = 10;

  private final String table;
  private final String key;
  private final String[] increment;
  private final RespConnection connection;
  private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final AtomicLong rounds = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();
  private volatile boolean closed;

  CountingClient(ServerlessCluster cluster, String table, String key) throws IOException {
    this(cluster, table, key, new String[]{"INCR", key});
  }

  /** Increments in a script that also writes two keys in other slots. */
  static CountingClient acrossSlots(ServerlessCluster cluster, String table, String key) throws IOException {
    String script = "redis.call('INCR', KEYS[2]) redis.call('INCR', KEYS[3]) return redis.call('INCR', KEYS[1])";
    return new CountingClient(cluster, table, key, new String[]{"EVAL", script, "3", key, "a", "b"});
  }

  private CountingClient(ServerlessCluster cluster, String table, String key, String[] increment)
      throws IOException {
    this.increment = increment;
    this.table = table;
    this.key = key;
    connection = cluster.connect(table);
    connection.timeout(Duration.ofMinutes(10));
    thread.start();
  }

  private void run() {
    try {
      long count = -1;
      while (!closed) {
        RespValue written = call(increment);
        check(!written.isError() && (count < 0 || written.number() == count + 1), "INCR", written);
        count = written.isError() ? -1 : written.number();
        RespValue read = call("GET", key);
        check(count < 0 ? !read.isError() : read.equals(RespValue.bulk(Long.toString(count))), "GET", read);
        rounds.incrementAndGet();
        Pause.millis(THINK_MS);
      }
    } catch (IOException broken) {
      check(closed, "the connection", broken);
    }
  }

  private RespValue call(String... command) throws IOException {
    long started = System.nanoTime();
    RespValue reply = connection.call(command);
    slowestNanos.accumulateAndGet(System.nanoTime() - started, Math::max);
    return reply;
  }

  private void check(boolean expected, String what, Object outcome) {
    if (!expected && failures.size() < MAX_FAILURES) {
      failures.add(LocalTime.now(ZoneOffset.UTC) + " " + table + " " + what + ": " + outcome);
    }
  }

  /** Returns when a round that began after this call has ended. */
  void awaitRound() {
    long target = rounds.get() + 2;
    ServerlessCluster.await("a client of " + table + " gets replies", () -> rounds.get() >= target);
  }

  List<String> failures() {
    return List.copyOf(failures);
  }

  @Override
  public String toString() {
    return table + ": " + rounds + " rounds, slowest reply " + slowestNanos.get() / 1_000_000 + " ms";
  }

  @Override
  public void close() throws IOException {
    closed = true;
    connection.close();
  }
}
