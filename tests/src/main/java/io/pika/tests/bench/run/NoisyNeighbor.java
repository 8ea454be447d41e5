package io.pika.tests.bench.run;

import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The latency of a quiet tenant in alternating turns, alone and beside a tenant that misbehaves on the same gateway. */
public final class NoisyNeighbor {
  private static final int QUOTA = 1000;
  private static final int FLOOD_CONNECTIONS = 10;
  private static final int WARM_UP_ROUNDS = 2;
  private static final String LONG_NAME = "a".repeat(4000);
  private static final String SLOW_PATTERN = "*" + "a".repeat(2000) + "b";

  private final Tenants tenants;
  private final int rounds;
  private final Duration turn;
  private long errors;

  /** Of the quiet tenant. */
  public record Result(double aloneP99Ms, double besideP99Ms, long errors) {}

  /** One connection sends this many copies of a command as a pipeline, at most once per period. */
  private record Noise(List<String> command, int copies, Duration period) {}

  public NoisyNeighbor(Tenants tenants, int rounds, Duration turn) {
    this.tenants = tenants;
    this.rounds = rounds;
    this.turn = turn;
    tenants.create("quiet", Map.of());
    tenants.create("noisy", Map.of("requestUnitsPerSecond", QUOTA));
  }

  /** Each of ten connections asks for the whole quota. */
  public Result besideFlood() throws IOException, InterruptedException {
    return compare(Collections.nCopies(FLOOD_CONNECTIONS,
        new Noise(List.of("GET", "key"), QUOTA, Duration.ofSeconds(1))));
  }

  /** Backtracking patterns on the gateway; scans, sparse bitmaps and a busy script on the compute node. */
  public Result besideWorstCommands() throws IOException, InterruptedException {
    try (RespConnection client = tenants.login("noisy"); RespConnection subscriber = tenants.login("noisy")) {
      for (int i = 0; i < 100; i++) {
        Activations.expect(RespValue.OK, client.call("SET", LONG_NAME + i, "value"));
        Activations.expect(new RespValue.Int(i + 1),
            subscriber.call("PSUBSCRIBE", SLOW_PATTERN + i).items().getLast());
      }
      Activations.expect(new RespValue.Int(0), client.call("SETBIT", "sparse", "200000000", "1"));
      return compare(Stream
          .of(List.of("PUBLISH", LONG_NAME, "message"), List.of("KEYS", SLOW_PATTERN),
              List.of("BITCOUNT", "sparse"),
              List.of("EVAL", "for i = 1, 1e7 do end", "0"))
          .map(command -> new Noise(command, 1, Duration.ZERO)).toList());
    }
  }

  private Result compare(List<Noise> noise) throws IOException, InterruptedException {
    List<Double> alone = new ArrayList<>();
    List<Double> beside = new ArrayList<>();
    errors = 0;
    try (RespConnection quiet = tenants.login("quiet")) {
      Activations.expect(RespValue.OK, quiet.call("SET", "key", "value"));
      for (int round = -WARM_UP_ROUNDS; round < rounds; round++) {
        if (round == 0) {
          tenants.settle();
          alone.clear();
          beside.clear();
        }
        alone.addAll(probe(quiet));
        beside.addAll(probeBeside(quiet, noise));
      }
    }
    return new Result(new Latencies(alone).p99(), new Latencies(beside).p99(), errors);
  }

  private List<Double> probeBeside(RespConnection quiet, List<Noise> noise)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + turn.toNanos();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<Boolean>> clients = noise.stream().map(each -> threads.submit(() -> {
        send(each, end);
        return true;
      })).toList();
      List<Double> times = probe(quiet);
      for (Future<Boolean> client : clients) {
        client.get();
      }
      return times;
    } catch (ExecutionException failed) {
      throw new IOException("a client of the noisy tenant failed", failed);
    }
  }

  private void send(Noise noise, long endNanos) throws IOException, InterruptedException {
    String[] command = noise.command.toArray(String[]::new);
    try (RespConnection client = tenants.login("noisy")) {
      while (System.nanoTime() - endNanos < 0) {
        long next = System.nanoTime() + noise.period.toNanos();
        for (int i = 0; i < noise.copies; i++) {
          client.send(command);
        }
        client.flush();
        for (int i = 0; i < noise.copies; i++) {
          client.read();
        }
        TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
      }
    }
  }

  /** Nine GETs to one SET, with a pause of 1 ms after each reply. */
  private List<Double> probe(RespConnection quiet) throws IOException, InterruptedException {
    List<Double> times = new ArrayList<>();
    for (long end = System.nanoTime() + turn.toNanos(); System.nanoTime() - end < 0; Thread.sleep(1)) {
      long started = System.nanoTime();
      RespValue reply = times.size() % 10 == 0 ? quiet.call("SET", "key", "value") : quiet.call("GET", "key");
      times.add(Activations.millisSince(started));
      errors += reply.isError() ? 1 : 0;
    }
    return times;
  }
}
