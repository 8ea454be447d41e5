package io.pika.tests.serverless;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeRole;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.faults.HistoryLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Upgrades a replicated cluster of {@link ReleasedBuild#classic} under load, finalizes it and adds the serverless roles. */
@Soak
class UpgradeIT {
  private static final String TABLE = "shop";
  private static final int EXIT_RESTART = 7;

  private final ServerlessCluster serverless = ServerlessCluster.prepare(TestCluster.of(3)
      .node("gateway-1", "gateway").node("compute-1", "compute"));
  private final TestCluster cluster = serverless.processes();
  private final Member manager = cluster.manager();
  private final List<Member> nodes = serverless.nodes(NodeRole.DATA);

  @Test
  void rollingUpgradeKeepsTheDataAndUnlocksServerlessTables() throws Exception {
    try {
      upgrade(ReleasedBuild.classic());
    } catch (Exception | AssertionError failure) {
      ClusterPerClass.saveLogs(cluster, "UpgradeIT");
      throw failure;
    } finally {
      serverless.close();
    }
  }

  private void upgrade(ReleasedBuild released) throws Exception {
    List<SampleData> samples = new ArrayList<>(List.of(start(released)));
    HistoryLoad load = new HistoryLoad(cluster, nodes, TABLE, new Random(Sizes.seed("UpgradeIT")));
    try (load) {
      load.awaitWork();
      manager.terminate();
      manager.useCurrentBuild();
      manager.start();
      for (Member node : nodes) {
        load.awaitWork();
        assertRefused(cluster.api().post("/upgrade/finalize", Map.of()), "upgrade_incomplete");
        node.useCurrentBuild();
        restart(node);
        samples.add(writeSample("mixed-" + samples.size()));
      }
      assertRefused(cluster.api().post("/tables", Map.of("name", "early", "serverless", true)),
          "upgrade_not_finalized");
      assertThat(cluster.api().post("/upgrade/finalize", Map.of()).good().get("featureLevel").asInt())
          .isEqualTo(FeatureLevel.MAX);
      load.awaitWork();
      samples.add(writeSample("packed"));
      System.out.println("errors that clients saw during the upgrade: " + load.refusals());

      assertRefusesToRun(nodes.getLast(), released.jar("pika-node"), "this node is too old");
      assertRefusesToRun(manager, released.jar("pika-manager"), "pika/1/config");
      for (Member node : nodes) {
        node.setRoles("data,wal,storage");
        restart(node);
        load.awaitWork();
      }
    }
    load.check("UpgradeIT");
    assertServerlessTableWorks();
    try (RespConnection client = serverless.connect(TABLE)) {
      for (SampleData sample : samples) {
        sample.assertIntact(client);
        sample.growAndShrink(client);
        sample.assertIntact(client);
      }
    }
  }

  private SampleData start(ReleasedBuild released) throws IOException {
    manager.useBuild(released.jar("pika-manager"));
    manager.unset("wal-groups");
    manager.unset("compute-timeout");
    manager.start();
    nodes.forEach(node -> node.useBuild(released.jar("pika-node")));
    nodes.forEach(Member::launch);
    nodes.forEach(node -> node.awaitReady(ServerlessCluster.TIMEOUT));
    cluster.api().post("/tables", Map.of("name", TABLE, "slots", 16, "replicas", 3, "acks", "majority"))
        .good();
    cluster.awaitTable(TABLE, "");
    // A rolling restart needs a second replica of every table.
    cluster.awaitTable("default", "");
    serverless.dropTable("default");
    return writeSample("released");
  }

  private SampleData writeSample(String name) throws IOException {
    awaitInSync();
    try (RespConnection client = TestCluster.connect(nodes.getFirst(), TABLE, "")) {
      return SampleData.write(client, name);
    }
  }

  /** One step of {@code ./pika restart}. */
  private void restart(Member node) {
    awaitInSync();
    AdminApi.Answer job = cluster.api().post("/nodes/" + cluster.id(node) + "/restart", Map.of());
    assertThat(node.process().awaitExit(ServerlessCluster.TIMEOUT)).isEqualTo(EXIT_RESTART);
    node.start();
    serverless.awaitJob(job);
  }

  private void awaitInSync() {
    await("all replicas are in sync",
        () -> cluster.table(TABLE).get("ranges").valueStream()
            .allMatch(range -> range.path("inStep").size() == 2));
  }

  private static void assertRefused(AdminApi.Answer answer, String reason) {
    System.out.println(answer);
    assertThat(answer.status()).as("%s", answer).isEqualTo(409);
    assertThat(answer.body().toString()).contains(reason);
  }

  /** The old build exits with an explanation, and leaves the directory usable for the new one. */
  private void assertRefusesToRun(Member member, Path oldJar, String reason) {
    member.terminate();
    int logged = member.process().log().length();
    member.useBuild(oldJar);
    member.launch();
    int exitCode = member.process().awaitExit(ServerlessCluster.TIMEOUT);
    String output = member.process().log().substring(logged);
    System.out.println("the old " + member.name() + " exits with " + exitCode + ":\n" + output);
    assertThat(exitCode).isNotIn(0, EXIT_RESTART);
    assertThat(output).contains(reason);
    member.useCurrentBuild();
    member.start();
  }

  private void assertServerlessTableWorks() throws IOException {
    serverless.startAll().createTable("fresh");
    try (RespConnection client = serverless.connect("fresh")) {
      SampleData sample = SampleData.write(client, "upgraded");
      serverless.suspend("fresh");
      sample.assertIntact(client);
      sample.growAndShrink(client);
      serverless.suspend("fresh");
      sample.assertIntact(client);
    }
  }
}
