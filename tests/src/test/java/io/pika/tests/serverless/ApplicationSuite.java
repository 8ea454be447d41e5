package io.pika.tests.serverless;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;
import tools.jackson.databind.JsonNode;

/** Client libraries, job queues and tools against a table. {@link GatewayIT} and {@link ShardedTableIT} run it for each kind of table. */
public final class ApplicationSuite {
  private final AdminApi api;
  private final int gatewayPort;
  private final Runnable awaitIdleCompute;
  private final String table;
  private final String password;
  private final Path logs;
  private final String url;
  private final boolean serverless;

  /** How a test reaches a cluster or a standalone server. Applications connect to the entry port. */
  public record Server(AdminApi api, int gatewayPort, int entryPort, Runnable awaitIdleCompute) {}

  ApplicationSuite(ServerlessCluster cluster, String table, String password, Path logs) {
    this(cluster, cluster.gateway(), table, password, logs);
  }

  /** @param entry the node that the applications connect to */
  ApplicationSuite(ServerlessCluster cluster, Member entry, String table, String password, Path logs) {
    this(new Server(cluster.api(), cluster.gateway().clientPort(), entry.clientPort(),
        cluster::awaitIdleCompute), table, password, logs);
  }

  public ApplicationSuite(Server server, String table, String password, Path logs) {
    this.api = server.api;
    this.gatewayPort = server.gatewayPort;
    this.awaitIdleCompute = server.awaitIdleCompute;
    this.table = table;
    this.password = password;
    this.logs = logs;
    this.url = "redis://" + table + ":" + password + "@127.0.0.1:" + server.entryPort;
    this.serverless = view().hasNonNull("serverless");
  }

  private JsonNode view() {
    return api.get(TestCluster.path(table)).good();
  }

  private boolean isSuspended() { return view().at("/serverless/state").asString().equals("suspended"); }

  /** An application may wake the table again at once. */
  private void suspend() {
    awaitIdleCompute.run();
    long epoch = view().at("/ranges/0/epoch").asLong();
    api.post(TestCluster.path(table) + "/suspend", Map.of()).good();
    ServerlessCluster.await("the table has suspended",
        () -> isSuspended() || view().at("/ranges/0/epoch").asLong() > epoch);
  }

  /** These use transactions or scripts over keys without a common hash tag. */
  Stream<DynamicTest> frameworks() {
    return Stream.of(test("BullMQ", this::bullMqRunsJobs),
        test("Celery", this::celeryRunsTasks),
        test("Sidekiq", this::sidekiqRunsJobs),
        test("RQ", this::rqRunsDependentJobs),
        test("django-redis", this::djangoCachesManyKeys));
  }

  public Stream<DynamicTest> tests() {
    return Stream.concat(frameworks(), clientsAndTools());
  }

  private Stream<DynamicTest> clientsAndTools() {
    return Stream.of(test("node-redis iterators", this::nodeRedis4IteratorsEndWithEveryElement),
        test("node-redis caching", this::nodeRedisCachesUntilAWriteOrASuspend),
        test("ioredis cluster", this::ioredisWorksInClusterMode),
        test("redis-cli", this::redisCliFindsTheLargestKeyAndShowsStatistics),
        test("exporter", this::thePrometheusExporterReportsTheTable));
  }

  private DynamicTest test(String name, Executable body) {
    return DynamicTest.dynamicTest(name, () -> {
      await().atMost(ServerlessCluster.TIMEOUT).ignoreExceptions()
          .until(() -> call("FLUSHDB").equals(RespValue.OK));
      body.execute();
    });
  }

  private RespValue call(String command) throws IOException {
    try (RespConnection client = RespConnection.open("127.0.0.1", gatewayPort, ServerlessCluster.TIMEOUT)) {
      assertThat(client.call("AUTH", table, password)).isEqualTo(RespValue.OK);
      return client.call(command.split(" ", -1));
    }
  }

  private Application start(String... command) throws IOException {
    Application.assumeInstalled(command[0]);
    return new Application(Files.createTempFile(logs, "app", ".log"), url, command);
  }

  private Application node(String script) throws IOException {
    assumeTrue(Files.isDirectory(Application.DIRECTORY.resolve("node_modules/redis4")),
        "run tests/apps/prepare.sh");
    return start("node", script);
  }

  private void runJobsAcrossASuspend(Application app) throws IOException {
    app.assertSquares(3);
    if (serverless) {
      suspend();
    }
    app.assertSquares(4);
  }

  private void bullMqRunsJobs() throws IOException {
    try (Application app = node("bullmq-app.js")) {
      runJobsAcrossASuspend(app);
    }
    assertThat(call("ZCARD bull:squares:completed").number()).isEqualTo(2);
  }

  /** Runs one job at any URL. */
  public static void runBullMq(String url, Path logs) throws IOException {
    Application.assumeInstalled("node");
    assumeTrue(Files.isDirectory(Application.DIRECTORY.resolve("node_modules/bullmq")),
        "run tests/apps/prepare.sh");
    try (Application app = new Application(logs.resolve("bullmq"), url, "node", "bullmq-app.js")) {
      app.assertSquares(3);
    }
  }

  private void celeryRunsTasks() throws IOException {
    String python = Application.pythonWith("celery");
    try (
        Application worker = new Application(logs.resolve("worker"), url + "/0", python, "-m", "celery",
            "-A", "celery_app", "worker");
        Application app = new Application(logs.resolve("app"), url + "/0", python, "celery_app.py")) {
      runJobsAcrossASuspend(app);
      assertThat(worker.output()).doesNotContain("Traceback");
    }
    assertThat(call("KEYS celery-task-meta-*").items()).hasSize(2);
  }

  private void sidekiqRunsJobs() throws IOException {
    try (Application worker = start("sidekiq", "-r", "./sidekiq_app.rb");
        Application app = start("ruby", "sidekiq_app.rb")) {
      app.assertSquares(3);
      app.assertSquares(4);
      await().atMost(ServerlessCluster.TIMEOUT).until(() -> call("SCARD processes").number() == 1);
      assertThat(worker.output()).doesNotContain("CommandError");
    }
  }

  private void rqRunsDependentJobs() throws IOException {
    String python = Application.pythonWith("rq");
    try (Application worker = start("rq", "worker", "--url", url);
        Application app = new Application(logs.resolve("rq"), url, python, "rq_app.py")) {
      app.assertSquares(3);
      app.assertSquares(4);
      assertThat(worker.output()).doesNotContain("Traceback");
    }
    assertThat(call("ZCARD rq:finished:default").number()).isEqualTo(4);
  }

  private void djangoCachesManyKeys() throws IOException {
    try (Application app = new Application(logs.resolve("django"), url,
        Application.pythonWith("django_redis"), "django_app.py")) {
      assertThat(app.finish().lines()).contains("read 4950", "incremented 8", "deleted 2", "matched 9",
          "left 89");
    }
  }

  private void nodeRedis4IteratorsEndWithEveryElement() throws IOException {
    try (Application app = node("iterators-app.js")) {
      assertThat(app.finish()).contains("keys 2000", "fields 2000", "members 2000", "scored 2000");
    }
  }

  private void nodeRedisCachesUntilAWriteOrASuspend() throws IOException {
    call("SET price 1");
    try (Application app = node("caching-app.js")) {
      app.awaitOutput("cached 1\n");
      call("SET price 2");
      app.awaitOutput("invalidated price\n");
      app.send("read");
      app.awaitOutput("cached 2\n");
      if (serverless) {
        suspend();
        app.awaitOutput("cached 2\ninvalidated null\n");
        assertThat(
            Stream.of(call("MONITOR"), call("CLIENT TRACKING on"), call("CLUSTER SLOTS"), call("ROLE")))
            .noneMatch(RespValue::isError);
        assertThat(isSuspended()).isTrue();
        call("SET price 3");
        app.send("read");
        app.awaitOutput("cached 3\n");
        call("SET price 4");
        app.awaitOutput("cached 3\ninvalidated ");
      }
    }
  }

  private void ioredisWorksInClusterMode() throws IOException {
    try (Application app = node("cluster-app.js")) {
      app.finish();
    }
    assertThat(call("DBSIZE").number()).isEqualTo(101);
  }

  private void redisCliFindsTheLargestKeyAndShowsStatistics() throws IOException {
    call("MSET small 1 large " + "x".repeat(5000));
    try (Application cli = start("redis-cli", "-u", url, "--memkeys")) {
      assertThat(cli.finish()).containsPattern("Biggest string found .*large.* has 50\\d\\d bytes");
    }
    try (Application cli = start("redis-cli", "-u", url, "--stat", "-i", "0.01")) {
      await().atMost(ServerlessCluster.TIMEOUT).untilAsserted(
          () -> assertThat(cli.output())
              .containsPattern("(?m)^2 +[\\d.]+[KMG] +\\d+ +\\d+ +\\d+ \\(\\+\\d+\\) +[1-9]\\d* "));
    }
  }

  private void thePrometheusExporterReportsTheTable() throws IOException {
    call("SET a 1");
    call("SET b 1 EX 1000");
    call("MGET a absent");
    String address = "127.0.0.1:" + FreePort.any();
    try (Application exporter = start("prometheus-redis-exporter", "-web.listen-address", address,
        "-redis.addr",
        "redis://127.0.0.1:" + gatewayPort, "-redis.user", table, "-redis.password",
        password)) {
      await().atMost(ServerlessCluster.TIMEOUT).ignoreExceptionsInstanceOf(IOException.class)
          .untilAsserted(() -> {
            try (InputStream page = URI.create("http://" + address + "/metrics").toURL().openStream()) {
              assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8)).as("%s", exporter.output())
                  .contains("\nredis_up 1\n")
                  .containsPattern("redis_db_keys\\{.*} 2\n")
                  .containsPattern("redis_db_keys_expiring\\{.*} 1\n")
                  .containsPattern("redis_keyspace_hits_total [1-9]")
                  .containsPattern("redis_keyspace_misses_total [1-9]")
                  .containsPattern("redis_connections_received_total [1-9]")
                  .containsPattern("redis_net_input_bytes_total [1-9]");
            }
          });
    }
  }
}
