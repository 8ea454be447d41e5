package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The nodes' clocks run 8% slower than the manager's, so a lease lasts longer for its holder than for the manager, which allows 10%. */
class ClockDriftIT {
  private static final String TABLE = "shop";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final List<Long> pids = new ArrayList<>();

  /** A killed process leaves these behind. */
  @AfterEach
  void deleteSharedMemory() throws IOException {
    for (long pid : pids) {
      Files.deleteIfExists(Path.of("/dev/shm/faketime_shm_" + pid));
      Files.deleteIfExists(Path.of("/dev/shm/sem.faketime_sem_" + pid));
    }
  }

  @Test
  void leaderWithASlowClockStopsServingBeforeItsSuccessorStarts() throws Exception {
    Map<String, String> slowClock = Map.of("LD_PRELOAD", libfaketime().toString(), "FAKETIME", "+0 x0.92",
        "FAKETIME_DONT_FAKE_MONOTONIC", "0", "FAKETIME_FORCE_MONOTONIC_FIX", "1", "NO_FAKE_STAT", "1");
    try (TestCluster cluster = TestCluster.of(3).breakableNetwork().prepare()) {
      cluster.nodes().forEach(node -> node.setEnvironment(slowClock));
      cluster.startAll();
      cluster.nodes().forEach(node -> pids.add(node.process().pid()));
      cluster.api().post("/tables", Map.of("name", TABLE, "slots", 1, "replicas", 3, "acks", "majority"))
          .good();
      cluster.awaitTable(TABLE, "");
      TestCluster.await("the followers are in sync", TIMEOUT,
          () -> range(cluster).path("inStep").size() == 2);
      Member old = leader(cluster);
      try (RespConnection stale = TestCluster.connect(old, TABLE, "")) {
        assertThat(stale.call("SET", "key", "old")).isEqualTo(RespValue.OK);

        cluster.network().cutOff(old);
        int oldId = cluster.id(old);
        TestCluster.await("another node leads", TIMEOUT, () -> range(cluster).get("leader").asInt() != oldId);
        try (RespConnection writer = TestCluster.connect(leader(cluster), TABLE, "")) {
          await().pollDelay(Duration.ZERO).atMost(TIMEOUT)
              .until(() -> writer.call("SET", "key", "new").equals(RespValue.OK));
        }

        assertThat(stale.call("GET", "key")).matches(RespValue::isError, "is refused");
        Instant before = Instant.now();
        assertThat(clockOf(stale)).as("the node's clock has fallen behind").isBefore(before);
      }
    }
  }

  private static Path libfaketime() {
    Optional<Path> library = Stream.of("x86_64-linux-gnu", "aarch64-linux-gnu", "")
        .map(platform -> Path.of("/usr/lib", platform, "faketime/libfaketimeMT.so.1")).filter(Files::exists)
        .findFirst();
    assumeTrue(library.isPresent(), "faketime is not installed");
    return library.orElseThrow();
  }

  private static Instant clockOf(RespConnection client) throws IOException {
    List<RespValue> time = client.call("TIME").items();
    return Instant.ofEpochSecond(Long.parseLong(time.get(0).text()),
        1000 * Long.parseLong(time.get(1).text()));
  }

  private static JsonNode range(TestCluster cluster) {
    return cluster.table(TABLE).get("ranges").get(0);
  }

  private static Member leader(TestCluster cluster) {
    int id = range(cluster).get("leader").asInt();
    return cluster.nodes().stream().filter(node -> cluster.id(node) == id).findFirst().orElseThrow();
  }
}
