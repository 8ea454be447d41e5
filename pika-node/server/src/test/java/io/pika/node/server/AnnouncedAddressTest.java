package io.pika.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeInfo;
import io.pika.core.topology.TopologyChange;
import io.pika.node.log.FsyncMode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AnnouncedAddressTest {
  @Test
  void clusterClientsAreSentToTheLoadBalancer(@TempDir Path directory) throws Exception {
    try (ServedNode node = new ServedNode(directory, FsyncMode.NO, "announce-host=redis.example.com",
        "announce-port=443")) {
      node.topology.apply(new TopologyChange(node.topology.version() + 1, false,
          List.of(new NodeInfo(1, "10.0.0.7", 9221, 19221, 8221, "")),
          List.of(), List.of(), List.of()));

      for (String view : List.of("NODES", "SLOTS", "SHARDS")) {
        assertThat(node.connect().call("CLUSTER", view).toString()).contains("redis.example.com", "443")
            .doesNotContain("10.0.0.7");
      }
    }
  }
}
