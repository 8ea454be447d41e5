package io.pika.manager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Election;
import io.pika.core.meta.Lease;
import io.pika.core.meta.Write;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeRole;
import io.pika.manager.metadata.store.Layout;
import io.pika.manager.metadata.store.ManagerLevels;
import io.pika.manager.state.request.Request;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class UpgradeTest {
  private ServerlessSim sim;

  @BeforeEach
  void openALevelOneCluster() throws Exception {
    sim = new ServerlessSim(
        new Write.Put(Bytes.of("pika/1/cluster"), Bytes.of("{\"id\":\"old\",\"at\":1,\"default\":false}")));
  }

  @AfterEach
  void close() {
    sim.close();
  }

  @Test
  void levelOneRefusesNewFeaturesAndStoresNothingNew() throws Exception {
    sim.start(NodeRole.DATA);
    assertThat(sim.refused(sim.creation("shop")).hint()).contains("./pika upgrade finalize");
    assertThat(sim.refused(sim.registration(sim.newNode("gateway", "", NodeRole.GATEWAY))).hint())
        .contains("./pika upgrade finalize");
    sim.run(1000);

    Map<String, String> stored = new TreeMap<>();
    sim.store.scan(Layout.EVERY_LAYOUT, entry -> stored.put(entry.key().utf8(), entry.value().utf8()));
    assertThat(stored).containsOnlyKeys("pika/1/cluster", "pika/1/counters", "pika/1/node/00000001");
    assertThat(stored.values()).noneMatch(json -> json.contains("profile"));
  }

  @Test
  void finalizeNeedsEveryNodeAndThenRefusesOldOnes() throws Exception {
    ServerlessSim.Node node = sim.newNode("old", "", NodeRole.DATA);
    node.level = FeatureLevel.CLASSIC;
    sim.start(node);
    assertThat(sim.refused(sim.term().upgrade().request()).message())
        .contains("node 1 at old:1 supports only level 1");
    node.level = FeatureLevel.MAX;
    sim.start(node);
    sim.restartManager();
    assertThat(sim.refused(sim.term().upgrade().request()).message()).contains("has not reported");

    sim.run(500);
    sim.accepted(sim.term().upgrade().request());
    sim.run(100);
    assertThat(sim.topology.config().featureLevel()).isEqualTo(FeatureLevel.MAX);
    node.level = FeatureLevel.CLASSIC;
    assertThat(sim.refused(sim.registration(node)).code()).isEqualTo("node_too_old");
  }

  @Test
  void aLevelThreeNodeStopsFinalizingAndIsRefusedAfterwards() throws Exception {
    ServerlessSim.Node node = sim.newNode("old", "", NodeRole.DATA);
    node.level = FeatureLevel.SAFEGUARDS;
    sim.start(node);
    assertThat(sim.refused(sim.term().upgrade().request()).message())
        .contains("node 1 at old:1 supports only level 3");

    node.level = FeatureLevel.MAX;
    sim.start(node);
    sim.run(500);
    sim.accepted(sim.term().upgrade().request());
    node.level = FeatureLevel.SAFEGUARDS;
    assertThat(sim.refused(sim.registration(node)).message())
        .contains("it supports feature level 3, and the cluster is at level " + FeatureLevel.MAX);
  }

  @Test
  void aDowngradeThatRacesWithFinalizeStopsIt() throws Exception {
    ServerlessSim.Node node = sim.node(sim.start(NodeRole.DATA));
    Request request = sim.term().upgrade().request();
    node.level = FeatureLevel.CLASSIC;
    sim.start(node);
    assertThat(sim.refused(request).code()).isEqualTo("upgrade_incomplete");
  }

  @Test
  void finalizeNamesAManagerThatPublishesNoLevel() throws Exception {
    Lease lease = sim.store.grant(Duration.ofMinutes(1));
    new Election(sim.store, Layout.ELECTION).campaign(lease, Bytes.of("standby:9300"));
    assertThat(sim.refused(sim.term().upgrade().request()).message()).contains("standby:9300");
    ManagerLevels.publish(sim.store, lease);
    assertThat(sim.term().upgrade().refusal()).isNull();
  }
}
