package io.pika.node.server;

import static io.pika.node.server.AtomicNodes.call;
import static io.pika.node.server.AtomicNodes.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.wire.RespConnection;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pika's table-wide commands on a table with three leaders. */
@Timeout(120)
class PikaDialectOverSlotsTest {
  @Test
  void typeAndCountHoldForTheWholeTable(@TempDir Path directory) throws Exception {
    AtomicNodes cluster = new AtomicNodes(directory);
    try {
      RespConnection client = cluster.nodes.connect(2);
      for (int i = 0; i < 120; i++) {
        call(client, "SET key:" + i + " v");
      }
      call(client, "HSET key:a f v", "HSET key:b f v");
      assertThat(texts(call(client, "KEYS key:* hash"))).containsExactlyInAnyOrder("key:a", "key:b");

      assertThat(call(client, "PKPATTERNMATCHDEL key:* string 1").number()).isOne();
      assertThat(call(client, "PKPATTERNMATCHDEL key:* string 100").number()).isEqualTo(100);
      assertThat(call(client, "DBSIZE").number()).isEqualTo(21);
      assertThat(call(client, "PKPATTERNMATCHDEL key:* 100").number()).isEqualTo(21);
      assertThat(call(client, "DBSIZE").number()).isZero();
    } finally {
      cluster.close();
    }
  }
}
