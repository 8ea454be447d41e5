package io.pika.node.server.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.settings.Settings;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.notification.event.EventSettings;
import io.pika.node.server.LocalAttachments;
import io.pika.node.server.ServedCluster;
import io.pika.node.server.ServedNode;
import io.pika.node.settings.NodeSettings;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** INFO and CONFIG act on the session's table, on all nodes. Each node leads half of the table. */
@Timeout(120)
class TableInfoAndConfigTest {
  private static final int TABLE = 7;
  private static final String EVENTS = "notify-keyspace-events";

  private ServedCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new ServedCluster(directory, 2, "broadcast-timeout=1m");
    cluster.put(new Table(TABLE, "app", 4, TableState.READY, false, ServedNode.hash("secret"),
        List.of(new SlotRange(0, 1, 1, 1, List.of(1)), new SlotRange(2, 3, 1, 2, List.of(2)))));
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void infoCountsLookupsAndExpiryOnAllNodes() throws Exception {
    cluster.finalizeUpgrade();
    RespConnection client = login(1);
    for (String command : List.of("SET a 1", "SET b 1 EX 1000", "SET c 1 PX 1", "GET a", "GET none",
        "MGET a b none", "HSET h f v",
        "HGET h other", "HGETALL h", "LLEN none", "INCR a", "EXISTS a a")) {
      client.call(command.split(" "));
    }
    RespConnection other = login(2);
    await().untilAsserted(() -> assertThat(other.call("INFO").text())
        .contains("db7:keys=3,expires=1,", "keyspace_hits:7\r", "keyspace_misses:3\r", "expired_keys:1\r")
        .doesNotContain("avg_ttl=0"));
    assertThat(cluster.connect(1).call("INFO", "stats").text()).contains("keyspace_hits:0\r");
    other.call("CONFIG", "RESETSTAT");
    await()
        .untilAsserted(() -> assertThat(client.call("INFO", "stats").text()).contains("keyspace_hits:0\r"));
  }

  @Test
  void expiringKeysAreCountedInMemoryAndOnDisk() throws Exception {
    cluster.finalizeUpgrade();
    RespConnection client = login(1);
    client.call("EVAL", "for i = 1, 2500 do redis.call('SET', '{t}' .. i, 'v', 'EX', 1000) end", "1", "{t}");
    cluster.store(1).flush();
    cluster.store(2).flush();
    client.call("PERSIST", "{t}1");
    client.call("EXPIRE", "{t}2", "1100");
    client.call("EXPIRE", "{t}3", "900");
    await().untilAsserted(
        () -> assertThat(client.call("INFO", "keyspace").text()).contains("keys=2500,expires=2499,"));
  }

  @Test
  void infoCountsTheConnectionsAndBytesOfItsOwnTable() throws Exception {
    cluster.connect(1).call("PING");
    login(1).call("PING");
    // In: PING and this INFO. Out: two OKs and a PONG.
    assertThat(login(1).call("INFO").text()).contains("total_connections_received:2\r",
        "total_net_input_bytes:28\r", "total_net_output_bytes:17\r");
  }

  @Test
  void aTableTurnsOnItsOwnEventsOnAllNodes() throws Exception {
    RespConnection client = login(1);
    assertThat(client.call("CONFIG", "SET", EVENTS, "E$x").text()).contains("upgrade finalize");
    cluster.finalizeUpgrade();
    assertThat(client.call("CONFIG", "SET", EVENTS, "Eq").text()).contains("Invalid event class");
    assertThat(client.call("CONFIG", "SET", EVENTS, "KA", "timeout", "1").text()).startsWith("NOPERM");
    assertThat(events(client)).isEmpty();
    assertThat(client.call("CONFIG", "SET", EVENTS, "E$x")).isEqualTo(RespValue.OK);
    assertThat(events(login(2))).isEqualTo("E$x");
    assertThat(events(cluster.connect(1))).isEmpty();

    RespConnection listener = login(2);
    listener.call("PSUBSCRIBE", "__keyevent@7__:*");
    for (String key : List.of("a", "b", "c", "d")) {
      client.call("SET", key, "v");
      assertThat(listener.read().items()).endsWith(RespValue.bulk("__keyevent@7__:set"), RespValue.bulk(key));
      client.call("PEXPIRE", key, "5");
      assertThat(listener.read().items()).endsWith(RespValue.bulk("__keyevent@7__:expired"),
          RespValue.bulk(key));
    }
  }

  @Test
  void aStartingNodeReadsVersionOneAndIgnoresNewerSettings() throws Exception {
    Topology topology = new Topology();
    topology.apply(new TopologyChange(1, true, List.of(), List.of(ServedNode.table(TABLE, "app", 1, "")),
        List.of(), List.of()));
    LocalAttachments manager = new LocalAttachments(() -> List.of(topology));
    manager.change(TABLE, AttachmentKind.SETTING,
        _ -> List.of(AttachmentEdit.put(EVENTS, Bytes.of(new byte[]{1, 'E', 'x'}))));
    EventSettings settings = new EventSettings(Settings.of(NodeSettings.SPEC, EVENTS + "=KA"), topology,
        cluster.store(1)::tellExpired);
    assertThat(settings.text(TABLE)).isEqualTo("Ex");
    manager.change(TABLE, AttachmentKind.SETTING,
        _ -> List.of(AttachmentEdit.put(EVENTS, Bytes.of(new byte[]{1}))));
    settings.changed(TABLE);
    assertThat(settings.isOn(TABLE)).isFalse();
    manager.change(TABLE, AttachmentKind.SETTING,
        _ -> List.of(AttachmentEdit.put(EVENTS, Bytes.of(new byte[]{2, 'E', 'x'}))));
    assertThat(settings.text(TABLE)).isEqualTo("KA");
  }

  private static String events(RespConnection client) throws IOException {
    return client.call("CONFIG", "GET", EVENTS).items().getLast().text();
  }

  private RespConnection login(int node) throws IOException {
    RespConnection client = cluster.connect(node);
    client.call("AUTH", "app", "secret");
    return client;
  }
}
