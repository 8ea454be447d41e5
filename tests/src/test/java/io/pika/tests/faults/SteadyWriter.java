package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One client on one connection that counts in many slots. Each answer must be one more than the last: nothing fails, is
 * lost or is done twice.
 */
final class SteadyWriter implements AutoCloseable {
  private static final int COUNTERS = 64;

  private final AtomicReference<@Nullable String> trouble = new AtomicReference<>();
  private final Member node;
  private final String table;
  private final Thread thread;
  private volatile long rounds;
  private volatile long longestNanos;
  private volatile boolean stopped;

  SteadyWriter(Member node, String table) {
    this.node = node;
    this.table = table;
    this.thread = Thread.ofPlatform().start(this::run);
  }

  private void run() {
    try (RespConnection client = TestCluster.connect(node, table, "")) {
      for (long round = 1; !stopped; round++) {
        for (int counter = 0; counter < COUNTERS; counter++) {
          long before = System.nanoTime();
          RespValue answer = client.call("INCR", node.name() + ":" + counter);
          longestNanos = Math.max(longestNanos, System.nanoTime() - before);
          Sizes.thinkTime();
          if (answer.isError() || answer.number() != round) {
            trouble.set("counter " + counter + " in round " + round + ": " + answer);
            return;
          }
        }
        rounds = round;
      }
    } catch (Exception failure) {
      trouble.set(failure.toString());
    }
  }

  /** The longest that it waited for an answer, since this was asked last. */
  long longestMs() {
    long longest = longestNanos;
    longestNanos = 0;
    return TimeUnit.NANOSECONDS.toMillis(longest);
  }

  void endsWithoutError() throws InterruptedException {
    close();
    assertThat(trouble.get()).isNull();
    assertThat(rounds).isPositive();
  }

  @Override
  public void close() throws InterruptedException {
    stopped = true;
    thread.join();
  }
}
