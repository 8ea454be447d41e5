package io.pika.manager.state.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class NodeRecordTest {
  @Test
  void labelHasTheNameUnlessItOnlyRepeatsTheId() {
    assertThat(label(6, "gateway-1")).isEqualTo("node 6 (gateway-1)");
    assertThat(label(7, "node-1")).isEqualTo("node 7 (node-1)");
    assertThat(label(1, "node-1")).isEqualTo("node 1");
    assertThat(label(1, "")).isEqualTo("node 1");
  }

  private static String label(int id, String name) {
    NodeInfo info = new NodeInfo(id, "host", 1, 0, 2, 3, "",
        new NodeProfile(name, Set.of(NodeRole.GATEWAY), 0, 0));
    return new NodeRecord(info, "store", "1", 1, false, false, 1, 0, 0).label();
  }
}
