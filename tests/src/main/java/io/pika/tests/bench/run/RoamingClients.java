package io.pika.tests.bench.run;

import io.pika.proxy.routing.SlotHash;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Clients that go on while data moves, as libraries for Redis Cluster do: they follow {@code MOVED} and {@code ASK}, and try again what is to
 * be tried again. All together send so many requests a second, half of them writes, evenly: latency is counted from when a request
 * was due to the answer that counts, with all ways between.
 */
public final class RoamingClients implements AutoCloseable {
  private static final Duration REPLY = Duration.ofSeconds(60);
  private static final int SLOTS = 16_384;
  private static final int MOST_WAYS = 100;
  private static final long AGAIN_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private final MovePlan plan;
  private final int firstPort;
  private final List<Thread> threads = new ArrayList<>();
  private final LongAdder errors = new LongAdder();
  private volatile ConcurrentHistogram latency = newHistogram();
  private final Recorder lastSecond = new Recorder(TimeUnit.MINUTES.toNanos(2), 2);
  private volatile String firstError = "";
  private volatile boolean stopped;

  private static ConcurrentHistogram newHistogram() {
    return new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(2), 3);
  }

  /** @param port of the server that has everything at first */
  RoamingClients(MovePlan plan, int port, Consumer<String> timeline) {
    this.plan = plan;
    this.firstPort = port;
    threads.add(Thread.ofPlatform().name("timeline").start(() -> report(timeline)));
    for (int i = 0; i < plan.clients(); i++) {
      int number = i;
      threads.add(Thread.ofPlatform().name("roaming-" + i).start(() -> run(number)));
    }
  }

  /** What requests took since this was asked last, in nanoseconds. */
  Histogram latency() {
    ConcurrentHistogram before = latency;
    latency = newHistogram();
    return before;
  }

  long errors() {
    return errors.sum();
  }

  String firstError() {
    return firstError;
  }

  private void report(Consumer<String> timeline) {
    while (!stopped) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      Histogram second = lastSecond.getIntervalHistogram();
      timeline.accept(String.format(Locale.ROOT, "p50 %.1f, p99 %.1f, longest %.0f ms",
          second.getValueAtPercentile(50) / 1e6, second.getValueAtPercentile(99) / 1e6,
          second.getMaxValue() / 1e6));
    }
  }

  private void run(int number) {
    double betweenNs = 1e9 * plan.clients() / plan.requestsPerSecond();
    long startNs = System.nanoTime() + (long) (betweenNs * number / plan.clients());
    try (Client client = new Client(number)) {
      for (long sent = 0; !stopped; sent++) {
        long dueNs = startNs + (long) (sent * betweenNs);
        for (long left = dueNs - System.nanoTime(); left > 0; left = dueNs - System.nanoTime()) {
          LockSupport.parkNanos(left);
        }
        client.request(sent % 2 == 0);
        long tookNs = Math.min(System.nanoTime() - dueNs, TimeUnit.MINUTES.toNanos(2));
        latency.recordValue(tookNs);
        lastSecond.recordValue(tookNs);
      }
    }
  }

  private void failed(String why) {
    if (errors.sum() == 0) {
      firstError = why;
    }
    errors.increment();
  }

  /** One of them, with what it knows of the cluster. */
  private final class Client implements AutoCloseable {
    private final RandomGenerator random;
    private final byte[] value = new byte[plan.valueBytes()];
    private final int[] ports = new int[SLOTS];
    private final Map<Integer, RespConnection> connections = new HashMap<>();

    Client(int seed) {
      random = RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
      Arrays.fill(ports, firstPort);
    }

    void request(boolean writes) {
      byte[] key = plan.key(random.nextInt(plan.keys())).getBytes(StandardCharsets.US_ASCII);
      int slot = SlotHash.slot(key, SLOTS);
      random.nextBytes(value);
      byte[][] command = writes
          ? new byte[][]{ascii("SET"), key, value}
          : new byte[][]{ascii("GET"), key};
      try {
        call(slot, command);
      } catch (IOException broken) {
        failed(broken.toString());
        close();
      }
    }

    private void call(int slot, byte[]... command) throws IOException {
      int port = ports[slot];
      boolean asks = false;
      for (int way = 0; way < MOST_WAYS; way++) {
        RespConnection connection = connection(port);
        if (asks) {
          connection.call("ASKING");
        }
        RespValue answer = connection.call(command);
        if (!answer.isError()) {
          return;
        }
        String[] words = answer.text().split(" ");
        asks = words[0].equals("ASK");
        if (asks || words[0].equals("MOVED")) {
          port = Integer.parseInt(words[2].substring(words[2].lastIndexOf(':') + 1));
          ports[slot] = asks ? ports[slot] : port;
        } else if (words[0].equals("TRYAGAIN")) {
          LockSupport.parkNanos(AGAIN_NS);
        } else {
          failed(answer.text());
          return;
        }
      }
      failed("sent from one server to the other " + MOST_WAYS + " times");
    }

    private RespConnection connection(int port) throws IOException {
      RespConnection known = connections.get(port);
      if (known == null) {
        known = RespConnection.open("127.0.0.1", port, REPLY);
        connections.put(port, known);
      }
      return known;
    }

    @Override
    public void close() {
      for (RespConnection connection : connections.values()) {
        try {
          connection.close();
        } catch (IOException gone) {
          continue;
        }
      }
      connections.clear();
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public void close() throws InterruptedException {
    stopped = true;
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
