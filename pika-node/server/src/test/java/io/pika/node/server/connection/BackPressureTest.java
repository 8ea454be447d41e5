package io.pika.node.server.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.node.server.ServedCluster;
import io.pika.node.store.flush.FullWriteBuffer;
import io.pika.proxy.routing.SlotHash;
import io.pika.testkit.wire.RespConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What has waited for room in the write tier of node 1 is answered when there is some. */
class BackPressureTest {
  private static final int TABLE = 7;
  private static final String HERE = keyOf(0);
  private static final String THERE = keyOf(1);

  private ServedCluster cluster;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new ServedCluster(directory, 2);
    cluster.put(new Table(TABLE, "two", 2, TableState.READY, false, "",
        List.of(new SlotRange(0, 0, 1, 1, List.of(1)), new SlotRange(1, 1, 1, 2, List.of(2)))));
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void aBlockingCommandGetsItsElement() throws Exception {
    RespConnection client = client(1);
    client.call("RPUSH", HERE, "element");
    RespConnection observer = client(1);
    try (FullWriteBuffer _ = new FullWriteBuffer(cluster.store(1))) {
      client.send("BLPOP", HERE, "0");
      client.flush();
      await().until(() -> observer.call("CLIENT", "LIST").text().contains("cmd=blpop"));
    }

    assertThat(client.read().items().getLast().text()).isEqualTo("element");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET %s v", "MSET %s v {%s}other v"})
  void aCommandRunsThoughLongRepliesOfAnotherNodeWaitForIt(String command) throws Exception {
    int reads = 30;
    String value = "x".repeat(512 << 10);
    RespConnection there = client(2);
    there.call("SET", THERE, value);
    RespConnection client = client(1);
    try (FullWriteBuffer _ = new FullWriteBuffer(cluster.store(1))) {
      client.send(command.formatted(HERE, THERE).split(" "));
      for (int i = 0; i < reads; i++) {
        client.send("GET", THERE);
      }
      client.send("DEL", THERE);
      client.flush();
      await().until(() -> there.call("EXISTS", THERE).number() == 0);
    }

    assertThat(client.read().text()).isEqualTo("OK");
    for (int i = 0; i < reads; i++) {
      assertThat(client.read().text().length()).isEqualTo(value.length());
    }
    assertThat(client.read().number()).isEqualTo(1);
  }

  private RespConnection client(int node) throws IOException {
    RespConnection client = cluster.connect(node);
    client.call("SELECT", "two");
    return client;
  }

  private static String keyOf(int slot) {
    return IntStream.range(0, 100).mapToObj(i -> "key" + i)
        .filter(key -> SlotHash.slot(key.getBytes(UTF_8), 2) == slot).findFirst().orElseThrow();
  }
}
