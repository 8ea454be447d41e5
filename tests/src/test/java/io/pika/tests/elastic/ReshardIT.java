package io.pika.tests.elastic;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.PikaCommand;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import io.pika.testkit.dataset.MixedDataset;
import io.pika.testkit.process.ClusterNetwork;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.faults.HistoryLoad;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Changes the slot count of tables under load. {@code ./pika soak full ReshardIT} takes 1 GB, and {@code -Dpika.reshard.mb} another size. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReshardIT {
  private static final int MEGABYTES = Integer.getInteger("pika.reshard.mb", Sizes.of(8, 1024));
  private static final Pattern DATASET_KEY = Pattern
      .compile("journal|[0-9a-f]+:(string:\\d+|large|paged|hll|hash|list|set|zset|stream)");

  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(
      () -> ServerlessCluster.prepare(ServerlessCluster.smallLayout().node("compute-3", "compute")
          .nodeHeapMb(Sizes.of(256, 768)).breakableNetwork()).withDedicatedCompute().withEncryption());

  private final ServerlessCluster cluster = CLUSTER.get();
  @TempDir Path directory;

  /** First, because it needs all three compute nodes, and a tenant's shared node outlives its tables. */
  @Test
  @Order(1)
  void oneSlotBecomesEightAndThenTwoUnderLoadAndCrashes() throws Exception {
    cluster.createTable("shop");
    MixedDataset dataset = new MixedDataset(MEGABYTES);
    try (RespConnection client = cluster.connect("shop")) {
      dataset.write(client);
      HistoryLoad history = new HistoryLoad(cluster.processes(), List.of(cluster.gateway()), "shop",
          new Random(Sizes.seed("ReshardIT")));
      try (history; ExactLoad exact = new ExactLoad(cluster, "shop")) {
        exact.awaitProgress();
        JsonNode job = startAndAwaitCopy("shop", 8);
        cluster.processes().manager().kill();
        cluster.processes().manager().start();
        awaitVerified(job);
        exact.awaitProgress();

        useTwoWriters();
        history.awaitWork();
        exact.awaitProgress();

        // The copy starts with the minimum, and so needs one more node.
        setWriters(1, 2);
        job = startAndAwaitCopy("shop", 2);
        cluster.pool().destroy(cluster.compute(job.get("table").asString()).orElseThrow());
        awaitVerified(job);
        useTwoWriters();
        history.awaitWork();
        exact.awaitProgress();
      }
      history.checkHistories("reshard");
      assertThat(history.refusals()).isEmpty();
      assertThat(cluster.processes().table("shop").get("slots").asInt()).isEqualTo(2);
      deleteKeysOfTheLoad(client);
      dataset.verify(client);
    }
  }

  /** Returns when a part of the data has been sent. */
  private JsonNode startAndAwaitCopy(String table, int slots) {
    cluster.awaitIdleCompute();
    double enough = metric("pika_reshard_bytes_total") + (MEGABYTES << 20) / 8.0;
    JsonNode job = start(table, Map.of("slots", slots, "discard", true));
    // The load leaves no idle CPU time on a small machine.
    cluster.api().post("/jobs/" + job.get("id").asLong() + "/priority?wait=0", Map.of("priority", "speed"))
        .good();
    await("the copy has begun", () -> metric("pika_reshard_bytes_total") > enough);
    return job;
  }

  private JsonNode start(String table, Map<String, ?> options) {
    return cluster.api().post(TestCluster.path(table) + "/reshard?wait=0", options).good();
  }

  private JsonNode current(JsonNode job) {
    return cluster.api().get("/jobs/" + job.get("id").asLong()).good();
  }

  private void awaitVerified(JsonNode started) {
    TestCluster.await("the reshard has ended", ServerlessCluster.TIMEOUT.plusSeconds(MEGABYTES),
        () -> !current(started).get("status").asString().equals("running"));
    JsonNode job = current(started);
    assertThat(job.get("status").asString()).as("%s", job).isEqualTo("done");
    assertThat(job.at("/result/verified").asString()).isEqualTo("true");
    System.out.println("reshard: " + job.get("result") + " in " + Duration
        .between(Instant.parse(job.get("createdAt").asString()),
            Instant.parse(job.get("finishedAt").asString()))
        .toMillis() + " ms");
  }

  private double metric(String name) {
    return cluster.gateway().says("/metrics").lines().filter(line -> line.startsWith(name))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).sum();
  }

  private void setWriters(int min, int max) {
    cluster.api()
        .put("/tables/shop/scaling", Map.of("min", Map.of("writers", min), "max", Map.of("writers", max)))
        .good();
  }

  private void useTwoWriters() {
    setWriters(2, 2);
    await("the table has two writers", () -> writers() == 2);
  }

  private long writers() {
    return cluster.processes().table("shop").get("ranges").valueStream()
        .map(range -> range.path("leader").asInt(0))
        .filter(node -> node != 0).distinct().count();
  }

  private static void deleteKeysOfTheLoad(RespConnection client) throws IOException {
    String cursor = "0";
    do {
      List<RespValue> page = client.call("SCAN", cursor, "COUNT", "5000").items();
      MixedDataset.pipeline(client, page.getLast().items().stream().map(RespValue::text)
          .filter(key -> !DATASET_KEY.matcher(key).matches()).map(key -> List.of("DEL", key)).toList());
      cursor = page.getFirst().text();
    } while (!cursor.equals("0"));
  }

  @Test
  void aTenantsDatabaseKeepsItsKeysIndexesFunctionsUsersAndHistory() throws Exception {
    cluster.createTenant("acme", "shared");
    String index = "FT.CREATE docs PREFIX 1 doc: SCHEMA title TEXT price NUMERIC SORTABLE";
    try (RespConnection client = login("acme", TestCluster.passwordOf("acme"), 0);
        RespConnection table = login("acme", TestCluster.passwordOf("acme"), 0);
        RespConnection twin = login("acme", TestCluster.passwordOf("acme"), 1);
        TwinLoad load = new TwinLoad(table, twin, new Random(Sizes.seed("ReshardIT")))) {
      load.both(index, "SET greeting first");
      load.awaitWrites(500);
      client.call("ACL", "SETUSER", "app", "on", ">secret", "~greeting", "+@all");
      client.call("FUNCTION", "LOAD",
          "#!lua name=lib\nredis.register_function('read', function(keys) return redis.call('GET', keys[1]) end)");
      String cursor = client.call("PKCHANGES", "$").items().getFirst().text();
      String earlier = Instant.now().toString();
      load.awaitWrites(10);
      load.both("SET greeting second");

      assertThat(pika(ExitCode.OK, "table reshard acme/db0 --slots 16 --dry-run")).contains("STALECURSOR",
          "for 24h");
      assertThat(pika(ExitCode.OK, "table reshard acme/db0 --slots 16")).contains("STALECURSOR",
          "has 16 slots", ", verified");
      load.awaitWrites(100);
      assertSameData(load);
      assertThat(client.call("PKCHANGES", cursor).toString()).contains("STALECURSOR", "reshard");
      assertThat(client.call("PKCHANGES", earlier).toString()).contains("STALECURSOR");
      try (RespConnection app = login("acme/app", "secret", 0)) {
        assertThat(app.call("FCALL", "read", "1", "greeting").text()).isEqualTo("second");
        assertThat(app.call("GET", "k0").toString()).contains("NOPERM");
      }
      assertThat(client.call("PKASOF", earlier)).isEqualTo(RespValue.OK);
      assertThat(client.call("GET", "greeting").text()).isEqualTo("first");

      double sent = metric("pika_reshard_bytes_total");
      JsonNode job = start("acme/db0", Map.of("slots", 4));
      await("the copy has begun", () -> metric("pika_reshard_bytes_total") > sent + 10_000);
      load.both("FLUSHDB", index, "HSET doc:1 title word1 price 1");
      awaitVerified(job);
      load.awaitWrites(100);
      assertSameData(load);

      assertThat(pika(ExitCode.OK, "table reshard acme/db0 --slots 1 --no-verify --discard"))
          .contains("repeats keys", "has 1 slot", "not verified");
      load.awaitWrites(100);
      assertSameData(load);
    }
  }

  private static void assertSameData(TwinLoad load) throws IOException {
    load.assertEqualContents();
    load.both("HSET doc:0 title word1 price 1");
    assertThat(load.both("FT.SEARCH docs word1 LIMIT 0 0").items().getFirst().number()).isPositive();
    load.both("FT.SEARCH docs @price<200 LIMIT 0 0 DIALECT 2");
  }

  private RespConnection login(String user, String password, int database) throws IOException {
    RespConnection client = cluster.gateway().connect();
    client.timeout(ServerlessCluster.TIMEOUT);
    Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
        .until(() -> client.call("AUTH", user, password).equals(RespValue.OK));
    assertThat(client.call("SELECT", Integer.toString(database))).isEqualTo(RespValue.OK);
    return client;
  }

  private String pika(int exitCode, String line) {
    StringWriter output = new StringWriter();
    Screen screen = new Screen(new PrintWriter(output), new PrintWriter(output), Screen.TerminalTraits.NONE);
    Map<String, String> environment = Map.of("PIKA_TOKEN", cluster.processes().adminToken(), "PIKA_MANAGER",
        "http://127.0.0.1:" + cluster.processes().manager().setting("port"), "HOME", directory.toString());
    int actual = PikaCommand.create(new Surroundings(screen, environment, directory, Path.of("java"),
        InputStream.nullInputStream(), OutputStream.nullOutputStream(), _ -> null, "test"))
        .execute(line.split(" ", -1));
    System.out.println(output);
    assertThat(actual).as("%s", output).isEqualTo(exitCode);
    return output.toString();
  }

  @Test
  void aScanAcrossAChangeOfTheSlotCountMissesNoKey() throws Exception {
    cluster.createTable("scanned", Map.of("slots", 2, "crossSlot", "atomic"));
    try (RespConnection client = cluster.connect("scanned")) {
      List<String> keys = IntStream.range(0, 200).mapToObj(i -> "k" + i).toList();
      client.call(Stream.concat(Stream.of("MSET"), keys.stream().flatMap(key -> Stream.of(key, "v")))
          .toArray(String[]::new));
      String withTwoSlots = Instant.now().toString();
      assertScansSurvive(client, keys, "table reshard scanned --slots 4");
      assertScansSurvive(client, keys, "table restore scanned --at " + withTwoSlots);
      assertThat(cluster.processes().table("scanned").get("slots").asInt()).isEqualTo(2);
      assertScansSurvive(client, keys, "table reshard scanned --slots 1");
    }
  }

  /** Notes every cursor of a scan, and continues from each after the command: directly, and with one page in a script. */
  private void assertScansSurvive(RespConnection client, List<String> keys, String command)
      throws IOException {
    Map<String, List<String>> seenByCursor = new LinkedHashMap<>();
    List<String> seen = new ArrayList<>();
    String next = "0";
    do {
      seenByCursor.put(next, List.copyOf(seen));
      next = takePage(client.call("SCAN", next, "COUNT", "30"), seen);
    } while (!next.equals("0"));
    assertThat(seen).containsExactlyInAnyOrderElementsOf(keys);

    pika(ExitCode.OK, command);

    for (var stop : seenByCursor.entrySet()) {
      for (String scan : List.of("SCAN %s COUNT 70",
          "EVAL return(redis.call('SCAN',ARGV[1],'COUNT',70)) 0 %s")) {
        List<String> all = new ArrayList<>(stop.getValue());
        String cursor = takePage(client.call(scan.formatted(stop.getKey()).split(" ", -1)), all);
        while (!cursor.equals("0")) {
          cursor = takePage(client.call("SCAN", cursor, "COUNT", "70"), all);
        }
        assertThat(all).as("%s, then %s", command, scan.formatted(stop.getKey())).containsAll(keys);
      }
    }
  }

  /** Returns the next cursor. */
  private static String takePage(RespValue page, List<String> keys) {
    page.items().getLast().items().forEach(key -> keys.add(key.text()));
    return page.items().getFirst().text();
  }

  /** One write has run and one has not, and the gateway cannot tell which until after the switch. */
  @Test
  void writesWithAnUnknownOutcomeAtTheSwitchAreAppliedOnce() throws Exception {
    cluster.createTable("lost");
    ClusterNetwork network = cluster.processes().network();
    try (RespConnection direct = TestCluster.connect(cluster.processes().node(1), "lost", "");
        RespConnection ran = cluster.connect("lost");
        RespConnection notRun = cluster.connect("lost")) {
      direct.timeout(ServerlessCluster.TIMEOUT);
      ran.call("SET", "ran", "0");
      Member writer = cluster.compute("lost").orElseThrow();
      cluster.awaitIdleCompute();
      network.holdReplies(cluster.gateway(), writer);
      ran.send("INCR", "ran");
      ran.flush();
      Awaitility.await().atMost(ServerlessCluster.TIMEOUT)
          .until(() -> direct.call("GET", "ran").text().equals("1"));
      network.separate(cluster.gateway(), writer);
      notRun.send("INCR", "n");
      notRun.send("APPEND", "n", "0");
      notRun.send("INCR", "n");
      notRun.flush();

      awaitVerified(start("lost", Map.of("slots", 4)));
      network.disconnect(cluster.gateway(), writer);
      network.heal();

      assertThat(ran.read().number()).isOne();
      assertThat(List.of(notRun.read().number(), notRun.read().number(), notRun.read().number()))
          .containsExactly(1L, 2L, 11L);
      assertThat(direct.call("MGET", "ran", "n").items()).containsExactly(RespValue.bulk("1"),
          RespValue.bulk("11"));
    } finally {
      network.heal();
    }
  }

  /** The frozen writer keeps the switch from ending, and never releases its slots. */
  @Test
  void aSwitchThatLosesTheManagerAndTheWriterIsRepeated() throws Exception {
    cluster.createTable("held");
    try (RespConnection client = cluster.connect("held")) {
      client.call("SET", "n", "1");
      Member writer = cluster.compute("held").orElseThrow();
      cluster.awaitIdleCompute();
      writer.process().freeze();
      JsonNode job = start("held", Map.of("slots", 2));
      await("the switch has begun", () -> cluster.state("held").equals("suspending")
          || !current(job).get("status").asString().equals("running"));
      client.send("INCR", "n");
      client.flush();
      cluster.processes().manager().kill();
      cluster.pool().destroy(writer);
      cluster.processes().manager().start();
      awaitVerified(job);
      assertThat(client.read().number()).isEqualTo(2);
      assertThat(client.call("GET", "n").text()).isEqualTo("2");
    }
  }

  @Test
  void aRefusedOrCancelledReshardChangesNothing() throws Exception {
    cluster.createTable("same");
    assertThat(pika(ExitCode.REFUSED, "table reshard same --slots 3")).contains("power of two");
    assertThat(pika(ExitCode.REFUSED, "table reshard same --slots 1")).contains("already has");
    assertThat(pika(ExitCode.REFUSED, "table reshard default --slots 2")).contains("not serverless");
    try (RespConnection client = cluster.connect("same")) {
      client.call("SET", "k", "v");
      // No reshard ends without its storage server.
      cluster.processes().node(1).process().freeze();
      JsonNode job;
      try {
        job = start("same", Map.of("slots", 2));
        assertThat(pika(ExitCode.REFUSED, "table reshard same --slots 4")).contains("already being");
        cluster.api().post("/jobs/" + job.get("id").asLong() + "/cancel", Map.of()).good();
      } finally {
        cluster.processes().node(1).process().thaw();
      }
      await("the copy is dropped",
          () -> cluster.api().get(TestCluster.path(job.get("table").asString())).status() == 404);
      assertThat(cluster.processes().table("same").get("slots").asInt()).isOne();
      assertThat(client.call("GET", "k").text()).isEqualTo("v");
    }
  }
}
