package io.pika.node.replica;

import static io.pika.node.server.AtomicNodes.call;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicatedTransactionsTest {
  private static final String INCR_BOTH = "redis.call('incr', KEYS[1]) return redis.call('incr', ARGV[1])";

  @Test
  void afterWaitAFollowerReadSeesTheWholeTransaction(@TempDir Path directory) throws Exception {
    try (var cluster = new ReplicatedCluster(directory, 3, "lua-time-limit=60000", "request-timeout=60s")) {
      cluster.finalizeUpgrade();
      RespConnection client = cluster.connect(1);
      RespConnection other = cluster.connect(2);
      cluster.put(new Table(9, "copied", 2, TableState.READY, false, "", CrossSlot.ATOMIC,
          List.of(new SlotRange(0, 0, 1, 1, List.of(1, 2), List.of(), 1),
              new SlotRange(1, 1, 1, 3, List.of(3, 2), List.of(), 1))));
      call(client, "SELECT copied");
      call(other, "SELECT copied", "READONLY");
      for (int i = 1; i <= 20; i++) {
        assertThat(call(client, "EVAL|" + INCR_BOTH + "|1|a|d", "WAIT 1 0").number()).isOne();
        assertThat(List.of(call(other, "GET a"), call(other, "GET d")))
            .containsOnly(RespValue.bulk(Integer.toString(i)));
      }
    }
  }
}
