package io.pika.node.server.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.pika.core.model.Table;
import io.pika.node.server.ServedCluster;
import io.pika.node.server.ServedNode;
import io.pika.proxy.routing.SlotHash;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Usage patterns of common client libraries. Node 1 leads all slots and node 2 forwards. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClientHabitsTest {
  private ServedCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new ServedCluster(directory, 2, "request-timeout=60s");
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aPipelineThatIsSentBeforeAnyReadIsAnswered(int node) throws Exception {
    RespConnection client = cluster.connect(node);
    String value = "x".repeat(10_000);
    for (int i = 0; i < 4_000; i++) {
      client.send("SET", "k", i + value);
      client.send("GET", "k");
    }
    client.shutdownOutput();
    for (int i = 0; i < 4_000; i++) {
      assertThat(client.read()).isEqualTo(RespValue.OK);
      assertThat(client.read().text()).isEqualTo(i + value);
    }
    await().until(() -> cluster.server(node).bufferedRequestBytes() == 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"CONFIG SET client-query-buffer-limit 4mb", "AUTH wrong"})
  void aClientThatNeverReadsIsClosedAtTheLimit(String setup) throws Exception {
    RespConnection client = cluster.connect(1);
    client.call("SET", "k", "x".repeat(1_000));
    client.call(setup.split(" "));
    assertThatThrownBy(() -> {
      while (true) {
        client.send("GET", "k");
      }
    }).isInstanceOf(IOException.class);
    await().until(() -> cluster.server(1).bufferedRequestBytes() == 0);
  }

  @Test
  void aPipelineOfManySmallReadsIsAnswered() throws Exception {
    RespConnection client = cluster.connect(1);
    RespValue value = RespValue.bulk("x".repeat(100));
    client.call("SET", "k", value.text());
    for (int i = 0; i < 400_000; i++) {
      client.send("GET", "k");
    }
    client.flush();
    for (int i = 0; i < 400_000; i++) {
      assertThat(client.read()).isEqualTo(value);
    }
  }

  @Test
  void cursorsSurviveADouble() throws Exception {
    cluster.finalizeUpgrade();
    RespConnection client = fill(Table.MAX_SLOTS);
    for (int i = 0; i < 200; i++) {
      client.call("HSET", "hash", "field" + i, "too long for one page".repeat(4) + i);
      client.call("SET", "{tag}" + i, "v");
    }
    int slot = SlotHash.slot("tag".getBytes(StandardCharsets.UTF_8), Table.MAX_SLOTS);
    assertThat(scan(client, "SCAN %s", "0")).hasSize(401).doesNotHaveDuplicates();
    assertThat(scan(client, "SLOTSSCAN " + slot + " %s MATCH {*", "0")).hasSize(200).doesNotHaveDuplicates();
    assertThat(scan(client, "HSCAN hash %s", "0")).hasSize(400).doesNotHaveDuplicates();
    assertThat(client.call("EVAL", """
        local cursor, count = 0, 0
        repeat
          local page = redis.call('HSCAN', KEYS[1], tostring(cursor))
          cursor, count = tonumber(page[1]), count + #page[2]
        until cursor == 0
        return count""", "1", "hash").number()).isEqualTo(400);
  }

  @Test
  void aScanContinuesAcrossAnUpgrade() throws Exception {
    RespConnection client = fill(1024);
    List<RespValue> first = client.call("SCAN", "0", "COUNT", "100").items();
    cluster.finalizeUpgrade();
    List<RespValue> keys = scan(client, "SCAN %s", first.getFirst().text());
    keys.addAll(first.getLast().items());
    assertThat(keys).hasSize(200).doesNotHaveDuplicates();
  }

  @Test
  void waitingIsNotLatency() throws Exception {
    RespConnection client = cluster.connect(2);
    client.call("BLPOP", "queue", "0.05");
    client.call("XREAD", "BLOCK", "50", "STREAMS", "stream", "$");
    client.call("WAIT", "1", "50");
    assertThat(client.call("INFO", "commandstats").text()).contains("cmdstat_blpop:calls=1,usec=0,",
        "cmdstat_xread:calls=1,usec=0,", "cmdstat_wait:calls=1,usec=0,");
    assertThat(cluster.server(2).load().getLatency(0)).isGreaterThanOrEqualTo(3);
  }

  private RespConnection fill(int slots) throws IOException {
    cluster.put(ServedNode.table(7, "wide", slots, ""));
    RespConnection client = cluster.connect(2);
    client.call("SELECT", "wide");
    for (int i = 0; i < 200; i++) {
      client.call("SET", "key" + i, "v");
    }
    return client;
  }

  private static List<RespValue> scan(RespConnection client, String command, String from) throws IOException {
    List<RespValue> found = new ArrayList<>();
    String cursor = from;
    do {
      List<RespValue> page = client.call(command.formatted(cursor).split(" ")).items();
      cursor = page.getFirst().text();
      assertThat(Long.parseLong(cursor)).isLessThan(1L << 53);
      found.addAll(page.getLast().items());
    } while (!cursor.equals("0"));
    return found;
  }
}
