package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * One client that counts in many slots, as a client library does it: when a node closes its connection it goes to the next one, and looks
 * whether the INCR that was on its way has happened. No error is taken, and no count lost or doubled.
 */
final class RoamingWriter implements AutoCloseable {
  private static final int COUNTERS = 64;
  private static final long BETWEEN_CONNECTS_MS = 10;

  private final AtomicReference<@Nullable String> trouble = new AtomicReference<>();
  private final List<Member> nodes;
  private final String name;
  private final String table;
  private final long[] counts = new long[COUNTERS];
  private final Thread thread;
  private final Histogram micros = new Histogram(TimeUnit.MINUTES.toMicros(2), 3);
  private int node;
  private volatile long answered;
  private volatile long reconnected;
  private volatile boolean stopped;

  /** @param first which node it begins with; also its name */
  RoamingWriter(List<Member> nodes, int first, String table) {
    this.nodes = List.copyOf(nodes);
    this.node = first;
    this.name = "roaming" + first;
    this.table = table;
    this.thread = Thread.ofPlatform().name(name).start(this::run);
  }

  private void run() {
    int counter = 0;
    while (!stopped && trouble.get() == null) {
      try (RespConnection client = TestCluster.connect(nodes.get(node), table, "")) {
        settle(client, counter);
        while (!stopped && trouble.get() == null) {
          counter = (counter + 1) % COUNTERS;
          count(client, counter);
          Sizes.thinkTime();
        }
      } catch (IOException | IllegalStateException closed) {
        reconnected++;
        node = (node + 1) % nodes.size();
        Pause.millis(BETWEEN_CONNECTS_MS);
      }
    }
  }

  private void count(RespConnection client, int counter) throws IOException {
    long before = System.nanoTime();
    RespValue answer = client.call("INCR", name + ":" + counter);
    synchronized (micros) {
      micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - before));
    }
    if (answer.isError() || answer.number() != counts[counter] + 1) {
      trouble.set("counter " + counter + " after " + counts[counter] + ": " + answer);
      return;
    }
    counts[counter]++;
    answered++;
  }

  /** The connection was closed with a request on its way, or without: both are all right, twice is not. */
  private void settle(RespConnection client, int counter) throws IOException {
    RespValue found = client.call("INCRBY", name + ":" + counter, "0");
    if (found.isError() || found.number() != counts[counter] && found.number() != counts[counter] + 1) {
      trouble.set("counter " + counter + " was left at " + counts[counter] + ", and is " + found);
    } else {
      counts[counter] = found.number();
    }
  }

  /** What it saw since this was asked last. */
  String figures() {
    synchronized (micros) {
      String text = "p99 " + micros.getValueAtPercentile(99) / 1000.0 + " ms, longest "
          + micros.getMaxValue() / 1000
          + " ms of " + micros.getTotalCount() + " (" + reconnected + " connections closed so far)";
      micros.reset();
      return text;
    }
  }

  void endsWithoutError() throws InterruptedException {
    close();
    assertThat(trouble.get()).isNull();
    assertThat(answered).isPositive();
  }

  @Override
  public void close() throws InterruptedException {
    stopped = true;
    thread.join();
  }
}
