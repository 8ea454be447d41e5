package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LargeRangeScanTest {
  @Test
  void aShortPageIsServedThoughAllRangesTogetherExceedTheReplyLimit(@TempDir Path directory)
      throws Exception {
    int length = 5 << 20;
    try (ServedCluster cluster = new ServedCluster(directory, 2)) {
      cluster.put(new Table(0, "default", 16, TableState.READY, false, "", IntStream.range(0, 16)
          .mapToObj(slot -> new SlotRange(slot, slot, 2, 1 + slot % 2, List.of(1 + slot % 2))).toList()));
      RespConnection client = cluster.connect(1);
      for (int key = 100; key < 200; key++) {
        assertThat(client.call("SETRANGE", "k" + key, String.valueOf(length - 1), "x").number())
            .isEqualTo(length);
      }
      assertThat(client.call("SLOTSINFO").items()).hasSize(16);

      List<RespValue> page = client.call("PKSCANRANGE", "string_with_value", "", "", "LIMIT", "1").items();

      assertThat(page.getFirst().text()).isEqualTo("k101");
      assertThat(page.get(1).items().getFirst().text()).isEqualTo("k100");
      assertThat(page.get(1).items().getLast().text().indexOf('x')).isEqualTo(length - 1);
    }
  }
}
