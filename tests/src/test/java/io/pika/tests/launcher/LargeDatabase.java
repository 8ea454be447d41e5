package io.pika.tests.launcher;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.bench.load.Draw;
import io.pika.tests.bench.load.Extent;
import io.pika.tests.bench.load.Load;
import io.pika.tests.bench.load.MixedRequests;
import io.pika.tests.bench.load.Outcome;
import io.pika.tests.bench.load.Pace;
import io.pika.tests.bench.load.Pipeline;
import io.pika.tests.bench.load.PreparedRequests;
import io.pika.tests.bench.load.Requests;
import io.pika.tests.bench.load.Values;
import io.pika.tests.bench.run.Activations;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.HdrHistogram.Histogram;
import tools.jackson.databind.JsonNode;

/** Database 0 of a tenant in {@link LargeDatabaseIT}, which suspends only on request. */
record LargeDatabase(StandaloneServer server, String tenant, TableObjects objects) {
  static final VersionedKeys DATA = new VersionedKeys(1000);
  static final int CLIENTS = 50;

  static LargeDatabase create(StandaloneServer server, String tenant, Duration retention) {
    server.createTenant(tenant);
    String table = tenant + "/db0";
    awaitJob(server, server.api().post("/tables", Map.of("name", table, "serverless", true, "suspendAfter",
        "never", "retention", retention.toSeconds() + "s")).good());
    String prefix = server.api().get(TestCluster.path(table)).good().at("/serverless/objectPrefix")
        .asString();
    return new LargeDatabase(server, tenant, new TableObjects(server.pika().dir(), prefix));
  }

  /** Logs in on a new connection, as {@code acme} or {@code acme/shop}. */
  static Pipeline openPipeline(int port, String user) throws IOException {
    Pipeline pipeline = Pipeline.open(port, VersionedKeys.WINDOW);
    try {
      pipeline.run(login(user), Extent.of(1), new Histogram(1));
      return pipeline;
    } catch (IOException failure) {
      pipeline.close();
      throw failure;
    }
  }

  private static Requests login(String user) {
    String[] command = {"AUTH", user, TestCluster.passwordOf(user.split("/", -1)[0])};
    return new PreparedRequests(List.<String[]>of(command), 1);
  }

  long countKeys() throws IOException {
    return countKeys(tenant);
  }

  private long countKeys(String login) throws IOException {
    try (RespConnection client = server.connect(login)) {
      return client.call("DBSIZE").number();
    }
  }

  void suspend() {
    String path = TestCluster.path(tenant + "/db0");
    server.api().post(path + "/suspend?wait=15", Map.of()).good();
    await(tenant + " is suspended",
        () -> server.api().get(path).good().at("/serverless/state").asString().equals("suspended"));
  }

  /** From a GET on an open connection to its reply, while the database is suspended. */
  double wakeMillis(int number, int version) throws IOException {
    try (RespConnection client = server.connect(tenant)) {
      suspend();
      long started = System.nanoTime();
      List<String> wrong = DATA.wrongReplies(client, new int[]{number}, _ -> version);
      double millis = Activations.millisSince(started);
      assertThat(wrong).as("the first read of %s after a wake", tenant).isEmpty();
      return millis;
    }
  }

  /** From the request to the end of its job. The branch is dropped at once, because it would keep objects. */
  double branchMillis(String name) throws IOException {
    String branch = tenant + "/" + name;
    long started = System.nanoTime();
    awaitJob(server, server.api()
        .post(TestCluster.path(tenant + "/db0") + "/branches?wait=15", Map.of("name", branch)).good());
    double millis = Activations.millisSince(started);
    try {
      assertThat(countKeys(branch)).as("DBSIZE of %s", branch).isEqualTo(countKeys());
    } finally {
      awaitJob(server, server.api().delete(TestCluster.path(branch) + "?wait=15").good());
    }
    return millis;
  }

  private static void awaitJob(StandaloneServer server, JsonNode started) {
    if (!started.get("status").asString().equals("done")) {
      String path = "/jobs/" + started.get("id").asLong() + "?wait=15";
      await("the end of " + started,
          () -> List.of("done", "failed").contains(server.api().get(path).good().get("status").asString()));
      JsonNode job = server.api().get(path).good();
      assertThat(job.get("status").asString()).as("%s", job).isEqualTo("done");
    }
  }

  /** Connects and logs in {@link #CLIENTS} clients. */
  Load openClients() throws IOException {
    Load clients = Load.open(server.port(), CLIENTS);
    try {
      clients.run(login(tenant), Pace.CLOSED, Extent.of(CLIENTS), () -> 0);
      return clients;
    } catch (IOException failure) {
      clients.close();
      throw failure;
    }
  }

  /** Each client sends one GET at a time. All the keys must exist. */
  static Outcome read(Load clients, IntSupplier numbers, Duration time) throws IOException {
    Draw draw = new Draw() {
      @Override
      public int key() {
        return numbers.getAsInt();
      }

      @Override
      public int member() {
        return 0;
      }

      @Override
      public int any() {
        return 0;
      }
    };
    MixedRequests gets = new MixedRequests(List.of(new MixedRequests.Choice(VersionedKeys.GET,
        DATA.valueBytes())), draw, Values.random(Long.BYTES), CLIENTS);
    long before = clients.bulkBytes();
    Outcome outcome = clients.run(gets, Pace.CLOSED, Extent.of(time), () -> 0);
    assertThat(clients.bulkBytes() - before).as("bytes of values read").isEqualTo(gets.expectedBulkBytes());
    return outcome;
  }
}
