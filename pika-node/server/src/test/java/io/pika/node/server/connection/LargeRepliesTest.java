package io.pika.node.server.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.model.Acks;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.log.FsyncMode;
import io.pika.node.log.HeldSyncs;
import io.pika.node.server.ServedCluster;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pipelines of large values whose replies cannot leave. Node 1 leads, node 2 forwards. */
class LargeRepliesTest {
  private static final int MEGABYTE = 1 << 20;

  private ServedCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new ServedCluster(directory, 2, "maxmemory-clients=48mb", "request-timeout=30s");
    cluster.put(new Table(0, "default", 1, TableState.READY, false, "", CrossSlot.REFUSE, Acks.NONE,
        List.of(new SlotRange(0, 0, 1, 1, List.of(1)))));
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private static void send(RespConnection client, int times, String... command) throws IOException {
    for (int i = 0; i < times; i++) {
      client.send(command);
    }
  }

  /** The shortest values are those of streaks. */
  @ParameterizedTest
  @CsvSource({"1, 1000000, 40", "2, 1000000, 40", "1, 30000, 1400"})
  void noMoreAreMadeWhileManyWaitForTheLog(int node, int valueBytes, int reads) throws Exception {
    RespConnection client = cluster.connect(node);
    client.call("SET", "large", "x".repeat(valueBytes));
    cluster.store(1).log().fsync(FsyncMode.ALWAYS);
    try (HeldSyncs _ = new HeldSyncs(cluster.store(1).log())) {
      long before = cluster.store(1).log().stats().appends();
      client.send("SET", "first", "1");
      send(client, reads, "GET", "large");
      client.send("SET", "last", "1");
      client.flush();

      await().during(Duration.ofSeconds(1))
          .until(() -> cluster.store(1).log().stats().appends() == before + 1);
    }

    assertThat(client.read().text()).isEqualTo("OK");
    for (int i = 0; i < reads; i++) {
      assertThat(client.read().text().length()).isEqualTo(valueBytes);
    }
    assertThat(client.read().text()).isEqualTo("OK");
  }

  @Test
  void otherTablesGoOnOverTheSameConnectionsMeanwhile() throws Exception {
    cluster.put(new Table(7, "other", 8, TableState.READY, false, "",
        List.of(new SlotRange(0, 7, 1, 1, List.of(1)))));
    RespConnection other = cluster.connect(2);
    other.call("SELECT", "other");
    RespConnection client = cluster.connect(2);
    client.call("SET", "large", "x".repeat(9 * MEGABYTE));
    cluster.store(1).log().fsync(FsyncMode.ALWAYS);
    try (HeldSyncs _ = new HeldSyncs(cluster.store(1).log())) {
      long before = cluster.store(1).log().endPosition();
      client.send("GETDEL", "large");
      client.flush();
      await().until(() -> cluster.store(1).log().endPosition() > before);

      for (int i = 0; i < 50; i++) {
        assertThat(other.call("STRLEN", "key" + i).number()).isZero();
      }
    }

    assertThat(client.read().text().length()).isEqualTo(9 * MEGABYTE);
  }

  @Test
  void whoHoldsMostOfWhatComesFromOtherNodesGoesAndNobodyElse() throws Exception {
    RespConnection modest = cluster.connect(2);
    modest.call("SET", "large", "x".repeat(MEGABYTE));
    send(modest, 10, "GET", "large");
    modest.flush();
    RespConnection greedy = cluster.connect(2);
    send(greedy, 100, "GET", "large");
    greedy.flush();

    await().until(() -> cluster.server(2).statistics().connectionsCut.sum() == 1);

    for (int i = 0; i < 10; i++) {
      assertThat(modest.read().text().length()).isEqualTo(MEGABYTE);
    }
  }

  @Test
  void oneValueMayBeLongerThanAllThatIsAllowed() throws Exception {
    RespConnection client = cluster.connect(1);
    client.call("SETRANGE", "large", String.valueOf(50 * MEGABYTE), "x");

    assertThat(client.call("GET", "large").text().length()).isEqualTo(50 * MEGABYTE + 1);
  }
}
