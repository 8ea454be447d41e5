package io.pika.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.PikaCommand;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Range tables as their users see them. */
final class RangeTableIT {
  private static TestCluster cluster;

  private final Path directory;

  RangeTableIT(@TempDir Path directory) {
    this.directory = directory;
  }

  @BeforeAll
  static void start() {
    cluster = TestCluster.of(3).nodeSetting("request-timeout", "60s").prepare();
    cluster.manager().set("balance-interval", "200ms");
    cluster.manager().set("failover-after", "20s");
    cluster.manager().set("node-lease", "20s");
    cluster.manager().set("node-dead-after", "60s");
    cluster.startAll();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void scansAreOrderedAndSeekToTheirPrefix() throws IOException {
    pika("table", "create", "ordered", "--partition", "range", "--split-at", "m,t");
    RangeTable table = new RangeTable(cluster, "ordered");
    List<String> keys = new ArrayList<>();
    for (String prefix : List.of("a", "g", "n", "z")) {
      keys.addAll(table.fill(prefix, 100, "v"));
    }
    pika("range", "split", "ordered", "g100055");
    assertThat(pika("range", "list", "ordered")).containsPattern("g100055 +m +manual +3");
    assertThat(pika("slot", "of", "ordered", "h")).containsPattern("slot:? +3");
    assertThat(table.scan("0", "*")).isEqualTo(keys);
    try (RespConnection client = table.connect(3)) {
      assertThat(RangeTable.texts(client.call("KEYS", "*"))).isEqualTo(keys);
      List<RespValue> page = client.call("SCAN", "0", "MATCH", "g10005*", "COUNT", "11").items();
      assertThat(page.get(0).text()).isEqualTo("0");
      assertThat(RangeTable.texts(page.get(1))).isEqualTo(keys.subList(150, 160));
      assertThat(RangeTable.texts(client.call("PKRSCANRANGE", "string", "g100055", "g100053").items().get(1)))
          .isEqualTo(keys.subList(153, 156).reversed());
      assertThat(client.call("EVAL", "return redis.call('GET', 'a100001')", "1", "b").text()).isEqualTo("v");
      assertThat(client.call("RENAME", "a100001", "z")).isEqualTo(RespValue.OK);
      pika("table", "cross-slot", "ordered", "refuse");
      assertThat(client.call("RENAME", "a{x}", "z{x}").text()).startsWith("CROSSSLOT");
    }
  }

  @Test
  void cursorsTransactionsAndBlockedClientsFollowAMerge() throws IOException {
    RangeTable table = RangeTable.create(cluster, "sessions", Map.of("splitAt", List.of("m")));
    List<String> left = table.fill("a", 20, "v");
    List<String> right = table.fill("n", 200, "v");
    try (RespConnection client = table.connect(1); RespConnection blocked = table.connect(2)) {
      String cursor = client.call("SCAN", "0", "COUNT", "5").items().getFirst().text();
      blocked.send("BLPOP", "b", "0");
      blocked.flush();
      client.call("MULTI");
      client.call("RPUSH", "b", "x");
      pika("range", "merge", "sessions", "m");
      assertThat(table.column("slot")).containsExactly("1");
      assertThat(table.scan(cursor, "*"))
          .isEqualTo(Stream.concat(left.stream().skip(5), right.stream()).toList());
      assertThat(client.call("EXEC").items()).hasSize(1);
      assertThat(RangeTable.texts(blocked.read())).containsExactly("b", "x");
      assertThat(client.call("DBSIZE").number()).isEqualTo(220);
    }
  }

  @Test
  void everyTypeSurvivesSplitMergeExportAndImport() throws IOException {
    RangeTable table = RangeTable.create(cluster, "types", Map.of("replicas", 2, "splitAt", List.of("z")));
    RedisWorld.fillLarge(table.connect(1));
    table.fill("z", 12, "v".repeat(900_000));
    try (RespConnection client = table.connect(1)) {
      client.call("HSET", "z100005hash", "own", "1");
      client.call("SET", "ttl", "v", "EX", "100000");
      client.call("HSETEX", "fields", "EX", "100000", "FIELDS", "1", "f", "v");
      RespValue expiry = client.call("HPEXPIRETIME", "fields", "FIELDS", "1", "f");
      Map<String, String> expected = contents("types");
      table.split("large:s");
      table.merge("z");
      table.merge("large:s");
      assertThat(table.column("slot")).containsExactly("1");
      assertThat(contents("types")).isEqualTo(expected);
      assertThat(client.call("HPEXPIRETIME", "fields", "FIELDS", "1", "f")).isEqualTo(expiry);

      String file = directory.resolve("dump.rdb").toString();
      assertThat(pika("export", "types", file, "--node", "127.0.0.1:" + cluster.node(1).clientPort()))
          .contains("keys: " + expected.size() + ",");
      RangeTable.create(cluster, "copy", Map.of("splitAt", List.of("large:m", "p", "q")));
      new ImportTarget(cluster, "copy", directory).run(0, file);
      assertThat(contents("copy")).isEqualTo(expected);
    }
  }

  @Test
  void unsupportedRequestsAreRefused() throws IOException {
    Map.of("serverless", true, "slots", 4, "crossSlot", "serve", "splitAt", List.of("{a}b"))
        .forEach((field, value) -> assertThat(
            cluster.api().post("/tables", Map.of("name", "no", "partition", "range", field, value)).status())
            .as(field).isIn(400, 409));
    RangeTable table = RangeTable.create(cluster, "refusing", Map.of("splitAt", List.of("m")));
    assertThat(Stream.of(table.start("split", "m"), table.start("split", ""), table.start("merge", "n"),
        cluster.api().post("/tables/refusing/double", Map.of()),
        cluster.api().post("/tables/refusing/backups", Map.of()),
        cluster.api().put("/tables/refusing/cross-slot", Map.of("crossSlot", "serve")),
        cluster.api().put("/tables/default/balancing", Map.of("splitOps", 5)))
        .map(answer -> answer.body().path("code").asString("")))
        .containsExactly("boundary_exists", "invalid_field", "boundary_not_found", "hash_tables_only",
            "hash_tables_only", "hash_tables_only", "range_tables_only");
    ImportTarget target = new ImportTarget(cluster, "refusing", directory);
    assertThat(target.call("BGSAVE").text()).contains("does not support backups");
    Path log = Files.writeString(directory.resolve("log.aof"), "*2\r\n$4\r\nINCR\r\n$1\r\na\r\n");
    assertThat(target.run(1, log.toString())).contains("cannot replay a command log");
    String viewer = cluster.api().post("/tokens", Map.of("name", "wall", "role", "viewer")).good()
        .get("token").asString();
    assertThat(cluster.api(viewer).get("/tables/refusing/ranges").good().toString()).doesNotContain("start");

    table.fill("a", 9, "v".repeat(1_000_000));
    table.fill("z", 9, "v".repeat(1_000_000));
    assertThat(table.awaitEnd(table.start("merge", "m")).get("error").asString()).contains("more than 8 MB");
    assertThat(target.call("DBSIZE").number()).isEqualTo(18);
  }

  @Test
  void aLargeRangeSplitsOnce() throws IOException {
    RangeTable table = RangeTable.create(cluster, "large", Map.of());
    table.fill("k", 300, "v".repeat(10_000));
    pika("balancing", "large", "--split-megabytes", "2");
    assertThat(pika("balancing", "large")).containsPattern("split-megabytes:? +2");
    Awaitility.await().atMost(RangeTable.TIMEOUT).until(() -> table.column("keys"),
        List.of("150", "150")::equals);
    assertThat(table.column("start")).containsExactly("", "k10015");
  }

  @Test
  void skewedLoadSpreadsOverThreeNodesAndMergesAfterDeletes() throws Exception {
    RangeTable table = RangeTable.create(cluster, "skewed", Map.of());
    List<String> hot = table.fill("k", 100, "0");
    List<String> kept = IntStream.range(0, 10).mapToObj(i -> hot.get(10 * i)).toList();
    pika("balancing", "skewed", "--moves", "on", "--split-ops", "50");
    AtomicBoolean scanning = new AtomicBoolean(true);
    try (ExecutorService thread = Executors.newSingleThreadExecutor();
        RespConnection client = table.connect(3)) {
      Future<?> scans = thread.submit(() -> {
        Awaitility.await().forever().pollInterval(Duration.ofMillis(10)).until(() -> {
          assertThat(table.scan("0", "*")).containsAll(kept);
          return !scanning.get();
        });
      });
      try {
        AtomicLong round = new AtomicLong();
        Awaitility.await().atMost(RangeTable.TIMEOUT).until(() -> {
          increment(client, hot, round.incrementAndGet());
          return table.column("leader");
        }, leaders -> Set.copyOf(leaders).size() == 3);
        assertThat(
            client.call(Stream.concat(Stream.of("DEL"), hot.stream().filter(key -> !kept.contains(key)))
                .toArray(String[]::new)).number())
            .isEqualTo(90);
        Awaitility.await().atMost(RangeTable.TIMEOUT).until(() -> table.column("keys"),
            List.of("10")::equals);
        increment(client, kept, round.incrementAndGet());
      } finally {
        scanning.set(false);
      }
      scans.get();
    }
    Awaitility.await().atMost(RangeTable.TIMEOUT).untilAsserted(
        () -> assertThat(cluster.api().get("/occurrences").good().toString())
            .contains("ops/s, over the limit of 50", "move slots skewed is done: node", "were cold"));
  }

  private static void increment(RespConnection client, List<String> keys, long expected) throws IOException {
    for (String key : keys) {
      client.send("INCR", key);
    }
    client.flush();
    for (String key : keys) {
      assertThat(client.read()).as(key).isEqualTo(new RespValue.Int(expected));
    }
  }

  private static Map<String, String> contents(String table) throws IOException {
    return RedisWorld.contents(RedisWorld.address(cluster.node(2).clientPort(), table));
  }

  private String pika(String... arguments) {
    StringWriter output = new StringWriter();
    Screen screen = new Screen(new PrintWriter(output), new PrintWriter(output), Screen.TerminalTraits.NONE);
    Map<String, String> environment = Map.of("PIKA_MANAGER",
        "http://127.0.0.1:" + cluster.manager().setting("port"),
        "PIKA_TOKEN", cluster.adminToken());
    int exitCode = PikaCommand.execute(new Surroundings(screen, environment, directory, Path.of("java"),
        InputStream.nullInputStream(), OutputStream.nullOutputStream(), _ -> null, "test"), arguments);
    assertThat(exitCode).as("%s", output).isZero();
    return output.toString();
  }
}
