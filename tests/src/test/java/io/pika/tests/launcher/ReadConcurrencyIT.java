package io.pika.tests.launcher;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Ports;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.FaultProxy;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.s3.MinioServer;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uncached reads on MinIO with 100 ms added to each request, in processes with the default heap. */
class ReadConcurrencyIT {
  private static final int CLIENTS = 200;
  /** Their values exceed the disk cache. */
  private static final int QUIET_KEYS = 24;
  private static final String STORE = "s3://tables/pika";
  private static final Pattern READ = Pattern.compile("(?is)GET (\\S+\\.pack) .*range: (\\S+)");

  private final Path temporary;
  private final MinioServer minio;
  private final FaultProxy proxy;
  private final List<RespConnection> clients = new ArrayList<>();

  ReadConcurrencyIT(@TempDir Path temporary) {
    assumeTrue(MinioServer.program().isPresent(), "minio is not installed");
    this.temporary = temporary;
    minio = MinioServer.start(temporary.resolve("minio"));
    minio.createBucket("tables");
    proxy = FaultProxy.to(minio.port());
  }

  @AfterEach
  void stop() throws IOException {
    for (RespConnection client : clients) {
      client.close();
    }
    proxy.close();
    minio.close();
  }

  @Test
  void aClusterKeepsManyReadsInFlightAndServesAnotherTenant() throws Exception {
    try (ServerlessCluster cluster = ServerlessCluster.prepare(TestCluster.of(0)
        .node("node-1", "gateway,wal,storage").node("compute-1", "compute").nodeHeapMb(688)
        .nodeSetting("storage-cache", "1mb").nodeSetting("compute-cache", "64kb")
        .nodeSetting("request-timeout", "60s").nodeSetting("wake-timeout", "60s"))) {
      cluster.useS3(STORE, URI.create("http://127.0.0.1:" + proxy.port()), minio.environment());
      cluster.startAll();
      assertConcurrentReads(cluster.api(), cluster.gateway().clientPort());
    }
  }

  @Test
  void aStandaloneServerDoesTheSame() throws Exception {
    Launcher pika = Launcher.ofCheckout(temporary, minio.environment()).with(Launcher.SHORT_LIVED);
    int port = Launcher.freeBase(16_720);
    Files.write(Files.createDirectories(pika.dir().resolve("etc")).resolve("standalone.yaml"),
        List.of("port: " + port, "object-store: " + STORE, "s3-endpoint: http://127.0.0.1:" + proxy.port(),
            "storage-cache: 1mb", "compute-cache: 64kb", "request-timeout: 60s"));
    try {
      pika.succeed("up", "--standalone");
      try (AdminApi api = new AdminApi(URI.create("http://127.0.0.1:" + new Ports(port).managerRest()),
          Files.readString(new ClusterDir(pika.dir()).adminToken()).strip())) {
        assertConcurrentReads(api, port);
      }
    } finally {
      pika.run("down", "--purge", "--yes", "--kill");
    }
  }

  /** The proxy holds the busy tenant's requests, so the count does not depend on the machine's speed. A repeated request counts once. */
  private void assertConcurrentReads(AdminApi api, int port) throws IOException {
    String busyPrefix = fill(api, port, "busy", CLIENTS);
    String quietPrefix = fill(api, port, "quiet", QUIET_KEYS);
    RespConnection quiet = connect(port, "quiet");
    List<RespConnection> busy = new ArrayList<>();
    for (int client = 0; client < CLIENTS; client++) {
      busy.add(connect(port, "busy"));
    }
    // These wake the tables and load their indexes.
    assertThat(quiet.call("GET", "key0")).isEqualTo(RespValue.bulk(value(0)));
    assertThat(busy.getFirst().call("GET", "key0")).isEqualTo(RespValue.bulk(value(0)));

    Map<String, CompletableFuture<Boolean>> inFlight = new ConcurrentHashMap<>();
    Set<String> ofQuiet = ConcurrentHashMap.newKeySet();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    proxy.delay(Duration.ofMillis(50));
    proxy.filter(bytes -> {
      Matcher read = READ.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
      if (!read.lookingAt()) {
        return true;
      }
      String request = read.group(1) + read.group(2);
      if (!request.contains(busyPrefix)) {
        ofQuiet.add(request);
        return true;
      }
      // After a pause, the compute node repeats its reads. The abandoned ones must end, or they would use up the tenant's share.
      CompletableFuture<Boolean> held = released.copy();
      CompletableFuture<Boolean> abandoned = inFlight.put(request, held);
      if (abandoned != null) {
        abandoned.complete(true);
      }
      return held.join();
    });
    // The S3 client gives up a held request after 10 s, so a failure says which step took that long.
    List<String> steps = new ArrayList<>(List.of("sent at " + Instant.now()));
    try {
      for (int key = 0; key < CLIENTS; key++) {
        busy.get(key).send("GET", "key" + key);
        busy.get(key).flush();
      }
      await("128 reads are in flight", () -> inFlight.size() >= 128);
      steps.add("128 in flight at " + Instant.now());
      for (int key = 1; key < QUIET_KEYS; key += 4) {
        assertThat(quiet.call("GET", "key" + key)).isEqualTo(RespValue.bulk(value(key)));
      }
      steps.add("the quiet tenant served at " + Instant.now() + ", with " + inFlight.size() + " in flight");
      assertThat(ofQuiet).anyMatch(read -> read.contains(quietPrefix));
    } finally {
      released.complete(true);
    }
    for (int key = 0; key < CLIENTS; key++) {
      assertThat(busy.get(key).read()).as("key%d; %s", key, steps).isEqualTo(RespValue.bulk(value(key)));
    }
  }

  /** Leaves the table suspended and folded, and returns the prefix of its objects. */
  private String fill(AdminApi api, int port, String tenant, int keys) throws IOException {
    String table = TestCluster.path(tenant + "/data");
    api.post("/tenants", Map.of("name", tenant, "password", TestCluster.passwordOf(tenant))).good();
    api.post("/tables", Map.of("name", tenant + "/data", "serverless", true, "retention", "0")).good();
    await("the table is known", () -> isKnown(port, tenant));
    RespConnection client = connect(port, tenant);
    for (int key = 0; key < keys; key++) {
      assertThat(client.call("SET", "key" + key, value(key))).isEqualTo(RespValue.OK);
    }
    api.post(table + "/suspend?wait=30", Map.of()).good();
    String prefix = api.get(table).good().get("serverless").get("objectPrefix").asString();
    File data = temporary.resolve("minio/data/tables/pika").resolve(prefix).resolve("data").toFile();
    await("the deltas are folded and deleted", () -> {
      String[] names = data.list();
      return names != null && names.length > 0
          && Arrays.stream(names).noneMatch(name -> name.endsWith(".delta"));
    });
    return prefix;
  }

  private boolean isKnown(int port, String tenant) {
    try (RespConnection client = RespConnection.open("127.0.0.1", port, ServerlessCluster.TIMEOUT)) {
      return !client.call("AUTH", tenant + "/data", TestCluster.passwordOf(tenant)).isError();
    } catch (IOException notYet) {
      return false;
    }
  }

  private RespConnection connect(int port, String tenant) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", port, ServerlessCluster.TIMEOUT);
    clients.add(client);
    assertThat(client.call("AUTH", tenant + "/data", TestCluster.passwordOf(tenant))).isEqualTo(RespValue.OK);
    return client;
  }

  /** Fills a chunk, so that each key needs a request of its own. */
  private static String value(int key) {
    byte[] bytes = new byte[48 << 10];
    new Random(key).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }
}
