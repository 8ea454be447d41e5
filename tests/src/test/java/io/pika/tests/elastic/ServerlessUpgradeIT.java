package io.pika.tests.elastic;

import static io.pika.testkit.process.ServerlessCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.pika.core.model.NodeRole;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.tests.Sizes;
import io.pika.tests.Soak;
import io.pika.tests.faults.HistoryLoad;
import io.pika.tests.serverless.ClusterPerClass;
import io.pika.tests.serverless.ReleasedBuild;
import io.pika.tests.serverless.SampleData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import tools.jackson.databind.JsonNode;

/** Upgrades an encrypted cluster of a {@link ReleasedBuild} under load. Clients must see no error, and lose and repeat nothing. */
class ServerlessUpgradeIT {
  private enum Build {
    OLD, NEW
  }

  private final ServerlessCluster cluster = ServerlessCluster
      .prepare(ServerlessCluster.layout().nodeSetting("wake-timeout", "15s").breakableNetwork())
      .withEncryption();
  private final TestCluster processes = cluster.processes();
  private final Random random = new Random(Sizes.seed("ServerlessUpgradeIT"));
  private final Set<List<Build>> mixes = new HashSet<>();
  @SuppressWarnings("NullAway.Init") // onReleasedCluster
  private ReleasedBuild released;

  @Test
  void rollingUpgradeKeepsBothKindsOfTableAndServesMeanwhile() throws Throwable {
    onReleasedCluster(ReleasedBuild.serverless(), this::upgradeInOrder);
  }

  @Test
  @Soak
  void oldAndNewProcessesWorkTogetherInEveryMix() throws Throwable {
    onReleasedCluster(ReleasedBuild.serverless(), this::upgradeThroughEveryMix);
  }

  @Test
  @Soak
  void rollingUpgradeFromLevel3KeepsBothKindsOfTable() throws Throwable {
    onLevel3Cluster(this::upgradeInOrder);
  }

  @Test
  @Soak
  void processesOfLevel3AndNewOnesWorkTogetherInEveryMix() throws Throwable {
    onLevel3Cluster(this::upgradeThroughEveryMix);
  }

  /** The scenarios move a table between dedicated compute nodes, and level 3 defaults to shared ones. */
  private void onLevel3Cluster(Executable scenario) throws Throwable {
    cluster.withDedicatedCompute();
    cluster.nodes(NodeRole.COMPUTE).forEach(node -> node.set("compute-rehearsal", "0s"));
    onReleasedCluster(ReleasedBuild.safeguards(), scenario);
  }

  private void onReleasedCluster(ReleasedBuild build, Executable scenario) throws Throwable {
    released = build;
    processes.manager().set("default-table", "false");
    use(processes.manager(), Build.OLD);
    processes.nodes().forEach(node -> use(node, Build.OLD));
    cluster.startAll();
    try {
      scenario.execute();
    } catch (Exception | AssertionError failure) {
      ClusterPerClass.saveLogs(processes, "ServerlessUpgradeIT");
      throw failure;
    } finally {
      cluster.close();
    }
  }

  private void upgradeInOrder() throws Exception {
    cluster.api().post("/tables", Map.of("name", "classic", "slots", 4, "replicas", 3, "acks", "majority"))
        .good();
    processes.awaitTable("classic", "");
    LoadedTable table = new LoadedTable("serverless");
    HistoryLoad classic = new HistoryLoad(processes, List.of(cluster.gateway()), "classic", random);
    try (table; classic) {
      table.writeSample();
      restart(processes.manager(), Build.NEW);
      for (Member node : cluster.nodes(NodeRole.WAL)) {
        await("the replicas are in sync", () -> processes.table("classic").get("ranges").valueStream()
            .allMatch(range -> range.path("inStep").size() == 2));
        classic.awaitWork();
        table.awaitProgress();
        restart(node, Build.NEW);
      }
      table.switchCompute(Build.NEW);
    }
    restart(cluster.gateway(), Build.NEW);

    assertThat(mixes).containsExactly(List.of(Build.OLD, Build.NEW, Build.NEW));
    table.checkSamples();
    table.checkHistories();
    classic.check("ServerlessUpgradeIT, classic table");
  }

  /** The manager goes first. The other roles then go forward and back through all eight mixes of gateway, compute and WAL with storage. */
  private void upgradeThroughEveryMix() throws Exception {
    LoadedTable first = new LoadedTable("old-gateway");
    try (first) {
      restart(processes.manager(), Build.NEW);
      first.checkMix();
      first.switchWal(Build.NEW);
      first.switchCompute(Build.NEW);
      first.switchWal(Build.OLD);
    }
    first.checkHistories();
    cluster.suspend(first.name);

    restart(cluster.gateway(), Build.NEW);
    LoadedTable second = new LoadedTable("new-gateway");
    try (second) {
      second.checkMix();
      second.switchCompute(Build.OLD);
      second.switchWal(Build.NEW);
      second.switchCompute(Build.NEW);
    }
    second.checkHistories();
    cluster.suspend(second.name);

    first.checkSamples();
    assertThat(mixes).hasSize(8);
  }

  private void use(Member member, Build build) {
    if (build == Build.NEW) {
      member.useCurrentBuild();
    } else {
      member.useBuild(released.jar(member == processes.manager() ? "pika-manager" : "pika-node"));
    }
  }

  private void restart(Member member, Build build) {
    member.terminate();
    use(member, build);
    member.start();
    cluster.awaitHealthyWal();
  }

  /** From the command line of the running process. */
  private Build buildOf(Member node) throws IOException {
    String command = Files.readString(Path.of("/proc/" + node.process().pid(), "cmdline"));
    return command.contains(released.jar("pika-node").toString()) ? Build.OLD : Build.NEW;
  }

  private int walLeader() {
    return cluster.status().get("walGroups").get(0).path("leader").asInt(0);
  }

  private List<JsonNode> idleNodes() {
    return cluster.status().get("pool").get("nodes").valueStream()
        .filter(node -> node.get("state").asString().equals("idle")).toList();
  }

  /** A table with clients that run until it is closed. They keep their connections, so the gateway must not restart meanwhile. */
  private final class LoadedTable implements AutoCloseable {
    private final String name;
    private final ExactLoad exact;
    private final HistoryLoad history;
    private final List<SampleData> samples = new ArrayList<>();

    LoadedTable(String name) throws Exception {
      this.name = name;
      cluster.awaitIdleCompute();
      cluster.createTable(name, Map.of("slots", 4));
      exact = new ExactLoad(cluster, name);
      history = new HistoryLoad(processes, List.of(cluster.gateway()), name, random);
    }

    /** The followers go first. The leader then restarts unchanged, so each build leads members of the other. */
    void switchWal(Build build) throws Exception {
      await("the WAL group has a leader", () -> walLeader() != 0);
      int leaderId = walLeader();
      Member leader = cluster.node(leaderId).orElseThrow();
      for (Member node : cluster.nodes(NodeRole.WAL)) {
        if (node != leader) {
          restart(node, build);
          awaitProgress();
        }
      }
      leader.terminate();
      await("another member leads", () -> walLeader() != 0 && walLeader() != leaderId);
      leader.start();
      cluster.awaitHealthyWal();
      awaitProgress();
      restart(leader, build);
      checkMix();
    }

    /** Replaces the idle node, and hands the table over to it. The old writer exits and restarts with the same build. */
    void switchCompute(Build build) throws Exception {
      cluster.awaitIdleCompute();
      JsonNode idle = idleNodes().getFirst();
      Member spare = processes.node(idle.get("name").asString());
      cluster.pool().stopRefilling();
      cluster.nodes(NodeRole.COMPUTE).forEach(node -> use(node, build));
      spare.terminate();
      cluster.pool().startRefilling();
      await("only the restarted node is idle", () -> {
        List<JsonNode> nodes = idleNodes();
        return nodes.size() == 1 && !nodes.getFirst().get("id").equals(idle.get("id"));
      });
      cluster.api().post("/tables/" + name + "/relocate", Map.of()).good();
      await("the table has moved", () -> cluster.compute(name).filter(spare::equals).isPresent());
      checkMix();
    }

    /** Loses replies, which the gateway then replays, and reads what earlier mixes wrote after a wake. */
    void checkMix() throws Exception {
      awaitProgress();
      assertThat(cluster.isEncrypting()).isTrue();
      Member writer = cluster.compute(name).orElseThrow();
      Set<Build> wal = new HashSet<>();
      for (Member node : cluster.nodes(NodeRole.WAL)) {
        wal.add(buildOf(node));
      }
      assertThat(wal).hasSize(1);
      List<Build> mix = List.of(buildOf(cluster.gateway()), buildOf(writer), wal.iterator().next());
      System.out.println(Instant.now() + " gateway, compute, WAL and storage: " + mix);
      writeSample();
      for (int i = 0; i < 3; i++) {
        processes.network().disconnect(cluster.gateway(), writer);
        exact.awaitProgress();
      }
      cluster.suspendUnderLoad(name);
      awaitProgress();
      checkSamples();
      mixes.add(mix);
    }

    void writeSample() throws IOException {
      try (RespConnection client = cluster.connect(name)) {
        samples.add(SampleData.write(client, "sample-" + samples.size()));
      }
    }

    void checkSamples() throws IOException {
      try (RespConnection client = cluster.connect(name)) {
        for (SampleData sample : samples) {
          sample.assertIntact(client);
        }
      }
    }

    void checkHistories() throws IOException {
      System.out.println("errors that the recording clients saw: " + history.refusals());
      history.checkHistories("ServerlessUpgradeIT, table " + name);
    }

    private void awaitProgress() throws Exception {
      exact.awaitProgress();
      history.awaitWork();
    }

    @Override
    public void close() throws IOException, InterruptedException {
      try (exact) {
        history.close();
      }
    }
  }
}
