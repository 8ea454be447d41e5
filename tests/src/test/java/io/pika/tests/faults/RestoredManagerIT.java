package io.pika.tests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.proxy.routing.SlotHash;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A manager that comes back from an old copy makes no node delete anything, until somebody says so. */
class RestoredManagerIT {
  private static final String ACCEPT = "--accept-restored-manager";
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final int KEYS = 40;

  @Test
  void nodesKeepWhatItHasLostUntilTheyAreToldToAccept() throws Exception {
    try (TestCluster cluster = TestCluster.of(2).start()) {
      Member present = cluster.node(1);
      Member late = cluster.node(2);
      cluster.createTable("kept", 16, "");
      Path journal = cluster.manager().dir().resolve("journal");
      byte[] copy = Files.readAllBytes(journal);
      cluster.createTable("lost", 16, "");
      fill(present, "kept");
      fill(present, "lost");
      int lostId = cluster.table("lost").get("id").asInt();
      String ownKey = keyAt(cluster, "lost", late);

      late.terminate();
      cluster.manager().kill();
      Files.write(journal, copy);
      cluster.manager().set("min-nodes", "1");
      cluster.manager().start();
      TestCluster.await("the node says why", PATIENCE, () -> present.process().log().contains(ACCEPT));
      assertThat(cluster.manager().process().log()).contains(ACCEPT);

      // One accepts, and the manager makes the lost versions and the lost id once more.
      present.terminate();
      present.start(ACCEPT);
      for (String name : new String[]{"anew", "second", "third"}) {
        cluster.createTable(name, 16, "");
      }
      assertThat(cluster.table("anew").get("id").asInt()).isEqualTo(lostId);
      late.start();
      TestCluster.await("the late one is refused too", PATIENCE, () -> late.process().log().contains(ACCEPT));
      try (RespConnection client = TestCluster.connect(late, "lost", "")) {
        assertThat(client.call("GET", ownKey)).isEqualTo(RespValue.bulk("lost"));
      }

      late.terminate();
      late.start(ACCEPT);
      cluster.awaitTable("anew", "");
      assertThat(count(late, "kept")).isEqualTo(KEYS);
      assertThat(count(late, "anew")).isZero();
      fill(late, "anew");
      present.kill();
      present.start();
      assertThat(count(present, "anew")).isEqualTo(KEYS);
    }
  }

  private static String keyAt(TestCluster cluster, String table, Member node) {
    int id = cluster.id(node);
    JsonNode range = cluster.table(table).get("ranges").valueStream()
        .filter(each -> each.get("leader").asInt() == id).findFirst().orElseThrow();
    return IntStream.range(0, KEYS).mapToObj(i -> "k" + i).filter(key -> {
      int slot = SlotHash.slot(key.getBytes(StandardCharsets.UTF_8), 16);
      return slot >= range.get("from").asInt() && slot <= range.get("to").asInt();
    }).findFirst().orElseThrow();
  }

  private static void fill(Member node, String table) throws IOException {
    try (RespConnection client = TestCluster.connect(node, table, "")) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.call("SET", "k" + i, table)).isEqualTo(RespValue.OK);
      }
    }
  }

  private static int count(Member node, String table) throws IOException {
    int found = 0;
    try (RespConnection client = TestCluster.connect(node, table, "")) {
      for (int i = 0; i < KEYS; i++) {
        RespValue value = client.call("GET", "k" + i);
        if (!value.isNull()) {
          assertThat(value).isEqualTo(RespValue.bulk(table));
          found++;
        }
      }
    }
    return found;
  }
}
