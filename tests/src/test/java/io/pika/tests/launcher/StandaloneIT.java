package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Ports;
import io.pika.testkit.dataset.MixedDataset;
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
import io.pika.testkit.process.AdminApi;
import io.pika.cli.local.Member;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.redis.RedisServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.serverless.ApplicationSuite;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One standalone server, from {@code ./pika up --standalone} until it has grown into a cluster. {@code ./pika soak full StandaloneIT} kills it 50 times. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StandaloneIT {
  private static final int BASE = Launcher.freeBase(12_520);
  private static final long SEED = Sizes.seed("StandaloneIT");
  private static final int PIPELINE = 16;

  private static Launcher pika;
  private static AdminApi api;

  @BeforeAll
  static void start(@TempDir Path temporary) throws Exception {
    pika = Launcher.ofCheckout(temporary, Map.of());
    if (!Boolean.getBoolean("pika.full")) {
      pika = pika.with(Launcher.SHORT_LIVED);
    }
    pika.succeed("up", "--standalone", "--base-port", Integer.toString(BASE));
    api = new AdminApi(URI.create("http://127.0.0.1:" + new Ports(BASE).managerRest()),
        Files.readString(new ClusterDir(pika.dir()).adminToken()).strip());
  }

  @AfterAll
  static void stop() throws Exception {
    api.close();
    pika.run("down", "--purge", "--yes", "--kill");
  }

  private static void createTenant(String name) {
    api.post("/tenants", Map.of("name", name, "password", TestCluster.passwordOf(name))).good();
  }

  private static RespConnection connect(String login) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", BASE, ServerlessCluster.TIMEOUT);
    assertThat(client.call("AUTH", login, TestCluster.passwordOf(login.split("/", -1)[0])))
        .isEqualTo(RespValue.OK);
    return client;
  }

  @Test
  void isOneProcessThatRefusesDedicatedCompute() throws Exception {
    assertThat(pika.processes()).hasSize(1);
    assertThat(pika.run("tenant", "create", "large", "--compute", "dedicated", "--generate-password").err())
        .contains("up --serverless");
    assertThat(pika.succeed("doctor").out()).contains("0 failed");
  }

  @Test
  void answersAsRedis(@TempDir Path directory) {
    assumeTrue(RedisServer.program().isPresent(), "redis-server is not installed");
    createTenant("compared");
    Vocabulary words = Vocabulary.scattered();
    try (RedisServer redis = RedisServer.start(directory, "proto-max-bulk-len", "64mb");
        Target judge = new RespTarget("127.0.0.1", redis.port());
        Target tested = new RespTarget("127.0.0.1", BASE,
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

  @TestFactory
  Stream<DynamicTest> runsApplications(@TempDir Path logs) {
    api.post("/tables?wait=15", Map.of("name", "shop", "password", "shop-secret", "serverless", true)).good();
    return new ApplicationSuite(new ApplicationSuite.Server(api, BASE, BASE, () -> {}), "shop", "shop-secret",
        logs).tests();
  }

  /** Each tenant appends consecutive numbers to a list. Some kills race a suspend. */
  @Test
  void killsLoseNoAcknowledgedWrite() throws Exception {
    List<String> tenants = List.of("first", "second", "third");
    tenants.forEach(StandaloneIT::createTenant);
    Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    Random random = new Random(SEED);
    int kills = Sizes.of(2, 50);
    for (int kill = 0; kill < kills; kill++) {
      ProcessHandle server = pika.processes().getFirst();
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        CountDownLatch writing = new CountDownLatch(tenants.size());
        List<Future<?>> writers = tenants.stream()
            .<Future<?>>map(tenant -> threads.submit(() -> appendUntilKilled(tenant, acknowledged, writing)))
            .toList();
        try {
          assertThat(writing.await(2, TimeUnit.MINUTES)).isTrue();
          Pause.millis(random.nextInt(1000));
          if (random.nextBoolean()) {
            api.post(TestCluster.path("first/db0") + "/suspend", Map.of()).good();
            Pause.millis(random.nextInt(60));
          }
        } finally {
          server.destroyForcibly();
        }
        for (Future<?> writer : writers) {
          writer.get();
        }
      }
      ServerlessCluster.await("the server has ended", () -> !server.isAlive());
      pika.succeed("up");
    }
    for (String tenant : tenants) {
      try (RespConnection client = connect(tenant)) {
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
    try (RespConnection client = connect(tenant)) {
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

  /** One table is only in the object store, one is a branch, and the end of a third is only in the WAL. */
  @Test
  @Order(Integer.MAX_VALUE)
  void growsIntoAClusterWithEqualContents() throws Exception {
    MixedDataset dataset = new MixedDataset(Sizes.of(2, 20));
    for (String tenant : List.of("asleep", "awake")) {
      createTenant(tenant);
      try (RespConnection client = connect(tenant)) {
        dataset.write(client);
      }
    }
    pika.succeed("table", "branch", "asleep/db0", "asleep/copy");
    pika.succeed("table", "suspend", "asleep/db0");
    try (RespConnection client = connect("awake")) {
      MixedDataset.pipeline(client, List.of(List.of("SELECT", "1"), List.of("SET", "last", "write")));
    }

    Files.writeString(new ClusterDir(pika.dir()).settings(new Member.Standalone()), "maxclients: 500\n");
    assertThat(pika.succeed("up", "--serverless").err()).contains("the cluster does not read",
        "standalone.yaml");
    ServerlessCluster.await("the WAL has three voters",
        () -> api.get("/serverless").good().get("walGroups").valueStream()
            .allMatch(
                group -> group.get("state").asString().equals("healthy") && group.get("voters").size() == 3));
    pika.succeed("tenant", "set", "awake", "--compute", "dedicated");
    pika.succeed("down", "--kill", "node-1");
    for (String login : List.of("asleep", "asleep/copy", "awake")) {
      try (RespConnection client = connect(login)) {
        await().atMost(ServerlessCluster.TIMEOUT).until(() -> !client.call("DBSIZE").isError());
        dataset.verify(client);
      }
    }
    try (RespConnection client = connect("awake/db1")) {
      assertThat(client.call("SET", "last", "in the cluster", "GET").text()).isEqualTo("write");
    }
    assertThat(pika.run("up", "--standalone").err()).contains("cannot become a standalone server");
  }
}
