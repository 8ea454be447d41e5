package io.pika.tests.bench.server;

import io.pika.testkit.process.FreePort;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A Redis Cluster of two masters, of which the first has all slots. */
public final class RedisPair {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final String SLOTS = "16384";

  private final Workplace workplace;
  private final RedisServer first;
  private final RedisServer second;

  private RedisPair(Workplace workplace, RedisServer first, RedisServer second) {
    this.workplace = workplace;
    this.first = first;
    this.second = second;
  }

  public static RedisPair start(Workplace workplace) throws IOException, InterruptedException {
    int bus = FreePort.any();
    RedisPair pair = new RedisPair(workplace, server(workplace, FreePort.any()), server(workplace, bus));
    try (RespConnection client = pair.first.connect()) {
      expectOk(client, "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
      expectOk(client, "CLUSTER", "MEET", "127.0.0.1", Integer.toString(pair.second.port()),
          Integer.toString(bus));
    }
    pair.awaitMet();
    return pair;
  }

  private static RedisServer server(Workplace workplace, int bus) throws IOException {
    return workplace.keep(RedisServer.start(workplace.directory("redis"), "cluster-enabled", "yes",
        "cluster-port", Integer.toString(bus)));
  }

  private static void expectOk(RespConnection client, String... command) throws IOException {
    RespValue answer = client.call(command);
    if (answer.isError()) {
      throw new IOException("redis-server answers " + answer.text());
    }
  }

  private void awaitMet() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    for (RedisServer each : List.of(first, second)) {
      try (RespConnection client = each.connect()) {
        while (!client.call("CLUSTER", "INFO").text().contains("cluster_state:ok")) {
          if (System.nanoTime() > deadline) {
            throw new IOException("the two redis-servers do not become a cluster");
          }
          Thread.sleep(Duration.ofMillis(50));
        }
      }
    }
  }

  public Target first() {
    return new Target("Redis Cluster", first.port(), List.of(first.pid(), second.pid()));
  }

  /** {@code redis-cli --cluster reshard} of all slots. */
  public void moveAll() throws IOException, InterruptedException {
    Path log = workplace.directory("reshard").resolve("redis-cli.log");
    Process reshard = new ProcessBuilder("redis-cli", "--cluster", "reshard", "127.0.0.1:" + first.port(),
        "--cluster-from", id(first), "--cluster-to", id(second), "--cluster-slots", SLOTS, "--cluster-yes")
        .redirectErrorStream(true).redirectInput(new File("/dev/null")).redirectOutput(log.toFile()).start();
    workplace.keep(reshard::destroyForcibly);
    int code = reshard.waitFor();
    if (code != 0) {
      throw new IOException("redis-cli --cluster reshard ended with " + code + "; see " + log);
    }
  }

  private static String id(RedisServer server) throws IOException {
    try (RespConnection client = server.connect()) {
      return client.call("CLUSTER", "MYID").text();
    }
  }
}
