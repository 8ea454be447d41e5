package io.pika.node.server.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.server.ServedCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Streaks over three nodes, of which each leads a slot. */
@Timeout(60)
class ForwardedBatchesTest {
  private static final int KEYS = 12;

  @TempDir Path directory;
  private ServedCluster cluster;

  @BeforeEach
  void start() throws Exception {
    cluster = new ServedCluster(directory, 3, "broadcast-timeout=1m");
    cluster.put(new Table(0, "default", 4, TableState.READY, false, "", IntStream.range(0, 4)
        .mapToObj(slot -> new SlotRange(slot, slot, 1, slot % 3 + 1, List.of(slot % 3 + 1))).toList()));
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private long inStreaks() {
    return cluster.server(1).statistics().commandsInStreaks.sum();
  }

  private static void countAll(RespConnection client, int rounds) throws IOException {
    for (int i = 0; i < rounds * KEYS; i++) {
      client.send("INCR", "k" + i % KEYS);
    }
  }

  @Test
  void allIsAnsweredInOrderAlsoAfterTheClientHasClosedItsSide() throws IOException {
    RespConnection client = cluster.connect(1);
    countAll(client, 3);
    client.send("STRLEN", "k0");
    client.shutdownOutput();
    assertThat(new String(client.readToEnd(), StandardCharsets.US_ASCII))
        .isEqualTo(":1\r\n".repeat(KEYS) + ":2\r\n".repeat(KEYS) + ":3\r\n".repeat(KEYS) + ":1\r\n");
    assertThat(inStreaks()).isEqualTo(3 * KEYS);
  }

  @Test
  void whatALeaderLeavesUndoneIsNotOvertaken() throws IOException {
    RespConnection other = cluster.connect(2);
    for (int key = 0; key < KEYS; key++) {
      other.call("FLUSHDB");
      other.call("SADD", "k" + key, "member");
      RespConnection client = cluster.connect(1);
      countAll(client, 2);
      for (int i = 0; i < KEYS; i++) {
        client.send("DEL", "k" + i);
      }
      client.flush();
      for (int i = 0; i < 2 * KEYS; i++) {
        RespValue reply = client.read();
        assertThat(reply.text()).startsWith(i % KEYS == key ? "WRONGTYPE" : Integer.toString(i / KEYS + 1));
      }
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.read().number()).isOne();
      }
      assertThat(other.call("DBSIZE").number()).isZero();
    }
    assertThat(inStreaks()).isPositive();
  }

  @Test
  void aLeaderThatTellsOfKeysDoesSoOfAll() throws IOException {
    RespConnection subscriber = cluster.subscriber(2, "SUBSCRIBE", "__keyevent@0__:set");
    cluster.connect(2).call("CONFIG", "SET", "notify-keyspace-events", "E$");
    RespConnection client = cluster.connect(1);
    for (int i = 0; i < 4; i++) {
      client.send("SET", "{c}" + i, "v");
    }
    client.flush();
    for (int i = 0; i < 4; i++) {
      assertThat(subscriber.read().items().getLast().text()).isEqualTo("{c}" + i);
    }
  }
}
