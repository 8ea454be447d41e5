package io.pika.tests.bench;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.bench.run.Comparison;
import io.pika.tests.bench.run.RunPlan;
import io.pika.tests.bench.server.PikaServers;
import io.pika.tests.bench.server.Target;
import io.pika.tests.bench.server.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The cases of {@code bench replicate --log raft}, on three nodes with {@code fsync always}. */
final class RaftAndRanges {
  private static final int NODES = 3;
  private static final int IDLE_TABLES = 1000;
  private static final int SPLITS = 10;
  private static final int FAILOVERS = 3;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration SETTLING = Duration.ofSeconds(5);

  private final PikaServers pika;
  private final AdminApi api;
  private final AimTable results;

  RaftAndRanges(Path root, Workplace workplace, AimTable results) throws IOException, InterruptedException {
    this.results = results;
    pika = PikaServers.prepare(root, workplace);
    for (int node = 1; node <= NODES; node++) {
      pika.setNode(node, Map.of("fsync", "always"));
    }
    pika.up(NODES);
    api = workplace.keep(pika.api());
  }

  void measure(RunPlan plan) throws IOException, InterruptedException {
    create(Map.of("name", "raft", "slots", 1, "log", "raft"));
    create(Map.of("name", "binlog", "slots", 1, "replicas", NODES, "acks", "majority"));
    results.header();
    try (Comparison comparison = new Comparison(plan, leaderOf("raft"), leaderOf("binlog"))) {
      results.compare(comparison, "at the leader of one slot", "0.8 of acks majority at P16");
    }
    results.row("slowest write during a range split", AimTable.percentiles(splits()), "50 ms");
    results.row("raft failover", AimTable.percentiles(failovers()), "2,000 ms");
    long before = threads();
    for (int i = 1; i < IDLE_TABLES; i++) {
      create(Map.of("name", "idle-" + i, "slots", 1, "log", "raft"));
    }
    results.row("threads of a node with 1 and 1,000 raft tables", before + " and " + threads(), "equal");
  }

  private void create(Map<String, ?> table) throws IOException, InterruptedException {
    pika.await(api, api.post("/tables?wait=15", table));
  }

  /** Waits until the manager has heard of any recent election. */
  private int leader(String table) throws InterruptedException {
    Thread.sleep(SETTLING);
    return api.get("/tables/" + table).good().get("ranges").get(0).get("leader").asInt();
  }

  private Target leaderOf(String table) throws IOException, InterruptedException {
    return new Target(table, pika.port(leader(table)), List.of(pika.pid(1), pika.pid(2), pika.pid(3)),
        List.of(), table);
  }

  private RespConnection connect(int node, String table) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", pika.port(node), TIMEOUT);
    if (client.call("SELECT", table).isError()) {
      client.close();
      throw new IOException("cannot select table " + table);
    }
    return client;
  }

  /** Each split cuts the range that the client writes to. */
  private List<Double> splits() throws IOException, InterruptedException {
    create(Map.of("name", "ranges", "partition", "range"));
    List<Double> slowest = new ArrayList<>();
    try (RespConnection client = connect(1, "ranges")) {
      for (int i = 0; i < SPLITS; i++) {
        Map<String, String> body = Map.of("at", "key-" + i);
        CompletableFuture<JsonNode> job = CompletableFuture
            .supplyAsync(() -> api.post("/tables/ranges/ranges/split?wait=15", body).good());
        double max = 0;
        while (!job.isDone()) {
          max = Math.max(max, write(client));
        }
        if (!job.join().get("status").asString().equals("done")) {
          throw new IOException("the split did not finish: " + job.join());
        }
        slowest.add(max);
      }
    }
    return slowest;
  }

  /** From SIGKILL of the leader to the next acknowledged write through another node. */
  private List<Double> failovers() throws IOException, InterruptedException {
    List<Double> times = new ArrayList<>();
    for (int i = 0; i < FAILOVERS; i++) {
      int leader = leader("raft");
      try (RespConnection client = connect(leader % NODES + 1, "raft")) {
        pika.process("node-" + leader).destroyForcibly();
        times.add(write(client));
      }
      pika.up(NODES);
    }
    return times;
  }

  /** Milliseconds until a write succeeds. */
  private static double write(RespConnection client) throws IOException, InterruptedException {
    long started = System.nanoTime();
    for (RespValue reply = client.call("SET", "last", "v"); reply
        .isError(); reply = client.call("SET", "last", "v")) {
      if (System.nanoTime() - started > TIMEOUT.toNanos()) {
        throw new IOException("writes keep failing: " + reply);
      }
      Thread.sleep(1);
    }
    return (System.nanoTime() - started) / 1e6;
  }

  private long threads() throws IOException, InterruptedException {
    try (Stream<Path> tasks = Files.list(Path.of("/proc", Long.toString(pika.pid(leader("raft"))), "task"))) {
      return tasks.count();
    }
  }
}
