package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Ports;
import io.pika.testkit.disk.LoopDisk;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Pause;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A standalone server on a file system of its own, which fills up. Needs root. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class StandaloneDiskIT {
  private static final long MEGABYTE = 1 << 20;
  private static final int VALUE_BYTES = 100_000;

  private static LoopDisk disk;
  private static ClusterDir dir;
  private static Path log;
  private static Process process;
  private static StandaloneServer server;

  @BeforeAll
  static void start(@TempDir Path temporary) throws Exception {
    disk = LoopDisk.create(temporary);
    dir = new ClusterDir(disk.root().resolve("pika"));
    log = temporary.resolve("server.log");
    int port = Launcher.freeBase(16_520);
    Launcher pika = Launcher.ofCheckout(temporary, Map.of()).with(Launcher.SHORT_LIVED);
    process = pika.builder(List.of(pika.script().toString(), "server", "standalone", "--set",
        "dir=" + dir.root(), "--set", "port=" + port)).redirectErrorStream(true).redirectOutput(log.toFile())
        .start();
    eventually(() -> assertThat(log).content().contains("the standalone server is ready"));
    server = new StandaloneServer(pika, port,
        new AdminApi(URI.create("http://127.0.0.1:" + new Ports(port).managerRest()),
            Files.readString(dir.adminToken()).strip()),
        new Walkthrough("README.md", pika, port));
  }

  @AfterAll
  static void stop() throws Exception {
    if (server != null) {
      server.api().close();
    }
    if (process != null) {
      process.destroyForcibly().waitFor();
    }
    if (log != null && Files.exists(log)) {
      Files.copy(log,
          Files.createDirectories(Path.of("target", "serverless-logs")).resolve("standalone-disk.log"),
          StandardCopyOption.REPLACE_EXISTING);
    }
    if (disk != null) {
      disk.close();
    }
  }

  /** The other program also takes all that the server frees. */
  @Test
  void readsGoOnWhileAnotherProgramHoldsAllSpace() throws Exception {
    List.of("busy", "cold", "spare").parallelStream().forEach(server::createTenant);
    try (RespConnection busy = server.connect("busy");
        RespConnection cold = server.connect("cold");
        RespConnection spare = server.connect("spare")) {
      // Layers, and a tail whose index would need a temporary file.
      write(cold, 0, 160);
      suspend("cold");
      eventually(() -> assertThat(bytesIn(objects("cold"))).isGreaterThan(30 * MEGABYTE));
      write(cold, 160, 170);
      suspend("cold");
      write(spare, 0, 1);
      assertThat(busy.call("SET", "counter", "0")).isEqualTo(RespValue.OK);
      FutureTask<Long> increments = new FutureTask<>(() -> incrementUntilRefused(busy));
      Thread.ofPlatform().daemon().start(increments);
      try (var _ = disk.fill()) {
        long end = System.nanoTime() + Duration.ofSeconds(Sizes.of(32, 180)).toNanos();
        String acknowledged = increments.get().toString();
        do {
          Pause.millis(1000);
          assertThat(busy.call("GET", "counter").text()).isEqualTo(acknowledged);
          assertThat(busy.call("INCR", "counter").text()).startsWith("WALFULL").contains("disk is full");
        } while (System.nanoTime() - end < 0);
        verify(cold, 0, 170);
        assertThat(cold.call("SET", "new", "value").text()).startsWith("WALFULL");
        server.api().delete(TestCluster.path("spare/db0")).good();
      }
      eventually(() -> assertThat(busy.call("INCR", "counter"))
          .isEqualTo(new RespValue.Int(increments.get() + 1)));
      eventually(() -> assertThat(cold.call("SET", "new", "value")).isEqualTo(RespValue.OK));
      suspend("busy");
      assertThat(busy.call("GET", "counter").text()).isEqualTo(Long.toString(increments.get() + 1));
    }
  }

  private static long incrementUntilRefused(RespConnection client) throws IOException {
    for (long acknowledged = 0;; acknowledged++) {
      RespValue reply = client.call("INCR", "counter");
      if (reply.isError()) {
        assertThat(reply.text()).matches("(WALFULL|MISCONF) .*");
        return acknowledged;
      }
    }
  }

  @Test
  void aTenantThatFillsTheDiskCanFreeIt() throws Exception {
    List.of("deleted", "flushed", "dropped", "filler").parallelStream().forEach(server::createTenant);
    try (RespConnection deleted = server.connect("deleted");
        RespConnection flushed = server.connect("flushed");
        RespConnection dropped = server.connect("dropped");
        RespConnection filler = server.connect("filler")) {
      for (RespConnection client : List.of(deleted, flushed, dropped)) {
        write(client, 0, 100);
      }
      // Most of its keys stay, so that only the shortage makes its deletes worth a fold.
      for (int key = 0; key < 100; key++) {
        assertThat(deleted.call("SET", "small" + key, "value")).isEqualTo(RespValue.OK);
      }
      for (String tenant : List.of("deleted", "flushed", "dropped")) {
        suspend(tenant);
      }
      try (var _ = disk.fillUpTo(280 * MEGABYTE)) {
        RespValue reply = RespValue.OK;
        for (int key = 0; !reply.isError(); key++) {
          reply = filler.call(bytes("SET"), bytes("key" + key), value(key));
        }
        assertThat(reply.text()).startsWith("WALFULL").contains("only deletes", "retention");
        assertThat(filler.call("DEL", "key0")).isEqualTo(new RespValue.Int(1));
      }
      // So little that the space of trimmed logs cannot end the shortage.
      try (var _ = disk.fillUpTo(125 * MEGABYTE)) {
        assertThat(deleted.call("SET", "new", "value").text()).startsWith("WALFULL");
        for (int key = 35; key < 100; key++) {
          deleted.send("DEL", "key" + key);
        }
        deleted.flush();
        for (int key = 35; key < 100; key++) {
          assertThat(deleted.read()).isEqualTo(new RespValue.Int(1));
        }
        assertThat(flushed.call("FLUSHDB")).isEqualTo(RespValue.OK);
        assertSpaceReturns();
        verify(deleted, 0, 35);
      }
      eventually(() -> assertThat(filler.call("SET", "new", "value")).isEqualTo(RespValue.OK));
    }
  }

  /** Each table had 10 MB, and as much history. */
  private static void assertSpaceReturns() throws IOException {
    Path ofDeleted = objects("deleted");
    Path ofFlushed = objects("flushed");
    Path ofDropped = objects("dropped");
    server.api().delete(TestCluster.path("dropped/db0")).good();
    eventually(() -> assertThat(bytesIn(ofDropped)).isLessThan(MEGABYTE));
    assertThat(bytesIn(ofFlushed)).as("history can undo the flush").isGreaterThan(9 * MEGABYTE);
    for (String tenant : List.of("deleted", "flushed")) {
      server.api().put(TestCluster.path(tenant + "/db0") + "/retention", Map.of("retention", "0s")).good();
    }
    eventually(() -> assertThat(bytesIn(ofFlushed)).isLessThan(MEGABYTE));
    eventually(() -> assertThat(bytesIn(ofDeleted)).isLessThan(6 * MEGABYTE));
  }

  /** First, because a node that has no active table is drained at once. */
  @Test
  @Order(1)
  void aComputeNodeThatCannotBeReplacedAtOnceIsReplacedLater() throws Exception {
    server.createTenant("patient");
    Path ticket = dir.root().resolve("run/compute.ticket");
    Path obstacle = Files.createDirectories(ticket.resolve("obstacle"));
    try (RespConnection client = server.connect("patient")) {
      write(client, 0, 1);
      suspend("patient");
      server.api().post("/nodes/" + computeNode() + "/drain", Map.of()).good();
      eventually(() -> assertThat(log).content().contains("the compute node has failed and will be started"));
      Files.delete(obstacle);
      eventually(() -> verify(client, 0, 1));
    }
  }

  private static int computeNode() {
    JsonNode nodes = server.api().get("/nodes").good();
    return nodes.findParents("roles").stream()
        .filter(node -> node.get("roles").toString().contains("compute"))
        .findFirst().orElseThrow().get("id").asInt();
  }

  private static void suspend(String tenant) {
    String table = TestCluster.path(tenant + "/db0");
    server.api().post(table + "/suspend", Map.of()).good();
    eventually(
        () -> assertThat(server.api().get(table).good().findValuesAsString("state")).contains("suspended"));
    eventually(() -> assertThat(server.api().get(table).good().findValuesAsString("retainedWalBytes"))
        .containsOnly("0"));
  }

  private static Path objects(String tenant) throws IOException {
    try (Stream<Path> files = Files.walk(dir.root().resolve("objects"), 3)) {
      return files.filter(file -> file.endsWith(Path.of("tenants", tenant))).findFirst().orElseThrow();
    }
  }

  private static long bytesIn(Path directory) throws IOException {
    if (Files.notExists(directory)) {
      return 0;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return files.mapToLong(file -> file.toFile().length()).sum();
    }
  }

  private static void write(RespConnection client, int from, int to) throws IOException {
    for (int key = from; key < to; key++) {
      assertThat(client.call(bytes("SET"), bytes("key" + key), value(key))).isEqualTo(RespValue.OK);
    }
  }

  private static void verify(RespConnection client, int from, int to) throws IOException {
    for (int key = from; key < to; key++) {
      assertThat(client.call("GET", "key" + key)).isEqualTo(new RespValue.Bulk(value(key)));
    }
  }

  /** Does not compress. */
  private static byte[] value(int key) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(key).nextBytes(value);
    return value;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Files may be deleted while they are listed. */
  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(45)).pollInSameThread().ignoreExceptions()
        .failFast("the server has ended", () -> !process.isAlive()).untilAsserted(assertion);
  }
}
