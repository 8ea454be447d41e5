package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.cli.local.Ports;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.LoginToken;
import io.pika.testkit.dataset.MixedDataset;
import io.pika.testkit.dataset.SearchModel;
import io.pika.testkit.differential.Call;
import io.pika.testkit.differential.Compatibility;
import io.pika.testkit.differential.Differential;
import io.pika.testkit.differential.Grammar;
import io.pika.testkit.differential.Grammars;
import io.pika.testkit.differential.Payloads;
import io.pika.testkit.differential.RespTarget;
import io.pika.testkit.differential.Target;
import io.pika.testkit.differential.TransactionGrammar;
import io.pika.testkit.differential.Vocabulary;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.HttpSocket;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The main features on one standalone server. {@code ./pika soak full StandaloneIT} kills it 50 times. */
class StandaloneIT {
  private static final long SEED = Sizes.seed("StandaloneIT");
  private static final int PIPELINE = 16;

  private static StandaloneServer server;
  private static Launcher pika;

  @BeforeAll
  static void start(@TempDir Path temporary) throws Exception {
    server = StandaloneServer.start(temporary, 12_520);
    pika = server.pika();
  }

  @AfterAll
  static void stop() throws Exception {
    server.stop();
  }

  @Test
  void runsTheFirstLinesOfTheReadme() throws Exception {
    assumeTrue(RedisServer.program().isPresent(), "Redis is not installed");
    assertThat(server.readme().runRestOfFirstBlock()).isGreaterThan(1);
  }

  @Test
  void isOneProcessThatRefusesDedicatedCompute() throws Exception {
    assertThat(pika.processes()).hasSize(1);
    assertThat(pika.run("tenant", "create", "large", "--compute", "dedicated", "--generate-password").err())
        .contains("up --serverless");
    assertThat(pika.succeed("doctor").out()).contains("0 failed");
  }

  @Test
  void storesALargeValueAndNamesTheRemedyForALargerOne() throws IOException {
    server.createTenant("values");
    try (RespConnection client = server.connect("values")) {
      assertThat(client.call("SET", "k", "x".repeat(2 << 20))).isEqualTo(RespValue.OK);
      assertThat(client.call("SET", "k", "x".repeat(30 << 20)).text())
          .startsWith("ERR the request is larger than").contains("raise the server's memory");
      assertThat(client.call("STRLEN", "k").number()).isEqualTo(2 << 20);
    }
  }

  @Test
  void writesBehindOneThatExceedsTheUncommittedLimitWaitForIt() throws IOException {
    server.createTenant("bitmaps");
    try (RespConnection client = server.connect("bitmaps")) {
      client.send("SETBIT", "b", String.valueOf(46L << 23), "1");
      client.send("BITOP", "NOT", "b", "b");
      client.send("PFADD", "visitors", "a");
      client.send("SET", "k", "v");
      client.flush();
      assertThat(client.read().number()).isZero();
      assertThat(client.read().number()).isEqualTo((46 << 20) + 1);
      assertThat(client.read().number()).isOne();
      assertThat(client.read()).isEqualTo(RespValue.OK);
      assertThat(client.call("FLUSHDB")).isEqualTo(RespValue.OK);
    }
  }

  @Test
  void aPipelineOfLargeRepliesKeepsItsOrderBesideClientsThatReadNothing() throws IOException {
    server.createTenant("reader");
    server.createTenant("hoarder");
    List<String> values = List.of("a".repeat(20_000), "b".repeat(300_000), "c".repeat(2 << 20));
    try (RespConnection reader = server.connect("reader");
        RespConnection hoarder = server.connect("hoarder")) {
      hoarder.call("SET", "k", values.getLast());
      for (int i = 0; i < 500; i++) {
        hoarder.send("GET", "k");
      }
      hoarder.flush();
      for (int i = 0; i < values.size(); i++) {
        reader.call("SET", "k" + i, values.get(i));
      }
      for (int i = 0; i < 60; i++) {
        reader.send("GET", "k" + i % values.size());
        reader.send("INCR", "n");
      }
      reader.flush();
      for (int i = 0; i < 60; i++) {
        assertThat(reader.read().text().equals(values.get(i % values.size()))).as("reply %d", i).isTrue();
        assertThat(reader.read().number()).isEqualTo(i + 1);
      }
      // Its gigabyte of replies was never made, so it is still connected.
      for (int i = 0; i < 20; i++) {
        assertThat(hoarder.read().text().length()).isEqualTo(2 << 20);
      }
    }
  }

  @Test
  void answersAsRedis(@TempDir Path directory) {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    server.createTenant("compared");
    Vocabulary words = Vocabulary.scattered();
    try (RedisServer redis = RedisServer.start(directory, "proto-max-bulk-len", "64mb");
        Target judge = new RespTarget("127.0.0.1", redis.port());
        Target tested = new RespTarget("127.0.0.1", server.port(),
            Call.of("AUTH", "compared", TestCluster.passwordOf("compared")))) {
      Differential differential = new Differential(judge, tested, Compatibility.OVER_SLOTS);
      assertThat(differential.search(Grammars.allTypes(words, Payloads.of(judge)), SEED, Sizes.of(100, 3000)))
          .as("-Dpika.seed=%d", SEED).isEmpty();
      // WAIT counts the WAL server, and this Redis has no replicas.
      Grammar transactions = TransactionGrammar.around(words,
          Grammars.strings(words).and(Grammars.keys(words, Payloads.of(judge)))).without("WAIT");
      assertThat(differential.search(transactions, SEED, Sizes.of(50, 1000))).as("-Dpika.seed=%d", SEED)
          .isEmpty();
    }
  }

  @Test
  void tenantsReachOnlyTheirOwnDataOverRespAndHttp() throws IOException {
    for (String tenant : List.of("north", "south")) {
      server.createTenant(tenant);
      assertThat(http(tenant, tenant, "/set/owner/" + tenant)).isEqualTo("200 {'result':'OK'}");
    }
    try (RespConnection north = server.connect("north"); RespConnection south = server.connect("south")) {
      assertThat(south.call("GET", "owner").text()).isEqualTo("south");
      assertThat(north.call("SELECT", "south/db0").isError()).isTrue();
      assertThat(north.call("AUTH", "south", TestCluster.passwordOf("north")).isError()).isTrue();
      assertThat(north.call("GET", "owner").text()).isEqualTo("north");
      assertThat(north.call("CLIENT", "LIST").text()).doesNotContain("south");
    }
    assertThat(http("north", "north", "/get/owner")).isEqualTo("200 {'result':'north'}");
    assertThat(http("south", "north", "/get/owner")).startsWith("401 ");
  }

  private static String http(String user, String ownerOfPassword, String path) throws IOException {
    try (HttpSocket http = new HttpSocket(new Ports(server.port()).httpApi())) {
      return http.call(new LoginToken(user, Bytes.of(TestCluster.passwordOf(ownerOfPassword))).encode(), path,
          "");
    }
  }

  /** The suspend comes first, so that both read folded data from the object store. */
  @Test
  void aBranchAndARestoreBringBackFlushedData() throws Exception {
    MixedDataset dataset = new MixedDataset(2);
    server.createTenant("undo");
    try (RespConnection client = server.connect("undo")) {
      dataset.write(client);
      pika.succeed("table", "suspend", "undo/db0");
      String beforeFlush = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
      pika.succeed("table", "branch", "undo/db0", "undo/copy");
      assertThat(client.call("FLUSHDB")).isEqualTo(RespValue.OK);
      try (RespConnection branch = server.connect("undo/copy")) {
        dataset.verify(branch);
      }
      assertThat(client.call("DBSIZE").number()).isZero();

      pika.succeed("table", "restore", "undo/db0", "--at", beforeFlush);
      dataset.verify(client);
    }
  }

  @Test
  void searchesEqualAModelAcrossASuspend() throws Exception {
    SearchModel model = new SearchModel(1, 100);
    server.createTenant("search");
    try (RespConnection client = server.connect("search")) {
      SearchModel.createIndexes(client);
      model.write(client, 200);
      pika.succeed("table", "suspend", "search/db0");
      model.write(client, 100);
      assertThat(model.check(client, 5)).isGreaterThan(20);
    }
  }

  /** Each tenant appends consecutive numbers to a list. Some kills race a suspend. */
  @Test
  void killsLoseNoAcknowledgedWrite() throws Exception {
    List<String> tenants = List.of("first", "second", "third");
    tenants.forEach(server::createTenant);
    Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    Random random = new Random(SEED);
    int kills = Sizes.of(2, 50);
    for (int kill = 0; kill < kills; kill++) {
      ProcessHandle process = pika.processes().getFirst();
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        CountDownLatch writing = new CountDownLatch(tenants.size());
        List<Future<?>> writers = tenants.stream()
            .<Future<?>>map(tenant -> threads.submit(() -> appendUntilKilled(tenant, acknowledged, writing)))
            .toList();
        try {
          assertThat(writing.await(2, TimeUnit.MINUTES)).isTrue();
          Pause.millis(random.nextInt(1000));
          if (random.nextBoolean()) {
            server.api().post(TestCluster.path("first/db0") + "/suspend", Map.of()).good();
            Pause.millis(random.nextInt(60));
          }
        } finally {
          process.destroyForcibly();
        }
        for (Future<?> writer : writers) {
          writer.get();
        }
      }
      ServerlessCluster.await("the server has ended", () -> !process.isAlive());
      pika.succeed("up");
    }
    for (String tenant : tenants) {
      try (RespConnection client = server.connect(tenant)) {
        List<Long> numbers = client.call("LRANGE", "log", "0", "-1").items().stream()
            .map(item -> Long.valueOf(item.text())).toList();
        assertThat((long) numbers.size()).isGreaterThanOrEqualTo(acknowledged.get(tenant));
        assertThat(numbers.equals(LongStream.rangeClosed(1, numbers.size()).boxed().toList()))
            .as("%s has every number once", tenant).isTrue();
      }
    }
    System.out.println(kills + " kills; acknowledged writes: " + acknowledged);
  }

  private static void appendUntilKilled(String tenant, Map<String, Long> acknowledged,
      CountDownLatch writing) {
    boolean hasWritten = false;
    try (RespConnection client = server.connect(tenant)) {
      long before = acknowledged.getOrDefault(tenant, 0L);
      long length = client.call("LLEN", "log").number();
      assertThat(length).as(tenant).isBetween(before, before + PIPELINE);
      while (true) {
        for (int i = 1; i <= PIPELINE; i++) {
          client.send("RPUSH", "log", Long.toString(length + i));
        }
        acknowledged.put(tenant, length);
        client.flush();
        for (int i = 0; i < PIPELINE; i++) {
          assertThat(client.read()).isEqualTo(new RespValue.Int(++length));
          acknowledged.put(tenant, length);
        }
        if (!hasWritten) {
          hasWritten = true;
          writing.countDown();
        }
        Pause.millis(2);
      }
    } catch (IOException killed) {
      assertThat(hasWritten).as("%s: %s", tenant, killed).isTrue();
    } finally {
      if (!hasWritten) {
        writing.countDown();
      }
    }
  }
}
