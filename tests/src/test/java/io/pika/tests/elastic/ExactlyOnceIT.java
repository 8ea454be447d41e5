package io.pika.tests.elastic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.pika.core.model.TenantNames;
import io.pika.testkit.process.ClusterNetwork;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import io.pika.tests.Sizes;
import io.pika.tests.serverless.ClusterPerClass;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients notice nothing but a pause when their table loses its compute node. {@code ./pika soak full ExactlyOnceIT} runs the full counts. */
class ExactlyOnceIT {
  @RegisterExtension static final ClusterPerClass CLUSTER = new ClusterPerClass(
      () -> ServerlessCluster.prepare(TestCluster.of(0).node("node-1", "data,wal,storage")
          .node("node-2", "wal").node("node-3", "wal").node("gateway-1", "gateway")
          .node("compute-1", "compute").node("compute-2", "compute").node("compute-3", "compute")
          .nodeSetting("upload-interval", "1s").nodeSetting("wake-timeout", "100s")
          .nodeSetting("request-timeout", "30s").breakableNetwork()).withDedicatedCompute().withEncryption()
          .withQuickPromotions());

  private enum Fault {
    RELOCATE, KILL, PAUSE, DISCONNECT
  }

  private final ServerlessCluster cluster = CLUSTER.get();
  private final ClusterNetwork network = cluster.processes().network();

  @Test
  void everyCommandIsAppliedOnceWithoutAnErrorOrADisconnect() throws Exception {
    List<Fault> faults = new ArrayList<>(Collections.nCopies(Sizes.of(1, 20), Fault.KILL));
    faults.addAll(Collections.nCopies(Sizes.of(1, 50), Fault.RELOCATE));
    faults.addAll(Collections.nCopies(Sizes.of(0, 3), Fault.PAUSE));
    faults.addAll(Collections.nCopies(Sizes.of(10, 100), Fault.DISCONNECT));
    Collections.shuffle(faults, new Random(Sizes.seed("ExactlyOnceIT")));
    cluster.createTable("load", Map.of("slots", 4));
    try (ExactLoad load = new ExactLoad(cluster, "load")) {
      load.awaitProgress();
      assertThat(cluster.isEncrypting()).isTrue();
      for (Fault fault : faults) {
        inject(fault, load);
        load.awaitProgress();
      }
      ServerlessCluster.await("the gateway reports replays", () -> replays() > 0);
      System.out.println(faults.size() + " faults, " + load.rounds() + " rounds, " + replays() + " replays");
    }
  }

  @Test
  void tenantsNoticeNoPromotionDemotionOrLossOfTheirSharedNode() throws Exception {
    for (String table : List.of("acme/load", "globex/load")) {
      cluster.createTenant(TenantNames.tenantOf(table), "shared");
      cluster.createTable(table, Map.of("slots", 4));
    }
    try (ExactLoad moving = new ExactLoad(cluster, "acme/load");
        ExactLoad neighbour = new ExactLoad(cluster, "globex/load")) {
      Callable<Member> sharedNode = () -> {
        moving.awaitProgress();
        neighbour.awaitProgress();
        cluster.awaitIdleCompute();
        return cluster.compute("globex/load").orElseThrow();
      };
      for (int round = 0; round < Sizes.of(1, 15); round++) {
        assertThat(sharedNode.call()).isEqualTo(cluster.compute("acme/load").orElseThrow());
        cluster.setCompute("acme/load", "auto");
        cluster.awaitRunsOn("acme/load", "dedicated");
        assertThat(cluster.view("acme/load").get("promotion").asString()).isEqualTo("load");
        network.disconnect(cluster.gateway(), sharedNode.call());
        cluster.setCompute("acme/load", "shared");
        cluster.awaitRunsOn("acme/load", "shared");
        network.disconnect(cluster.gateway(), sharedNode.call());
        cluster.pool().destroy(sharedNode.call());
        sharedNode.call();
        // A tenant that was in a script is suspected of the crash. Setting its class again ends that.
        for (String table : List.of("acme/load", "globex/load")) {
          cluster.setCompute(table, "shared");
          cluster.awaitRunsOn(table, "shared");
        }
      }
      sharedNode.call();
      System.out
          .println(moving.rounds() + " and " + neighbour.rounds() + " rounds, " + replays() + " replays");
    }
  }

  private void inject(Fault fault, ExactLoad load) throws Exception {
    cluster.awaitIdleCompute();
    Member writer = cluster.compute("load").orElseThrow();
    switch (fault) {
      case RELOCATE -> relocateWithOpenTransactions(load);
      case KILL -> cluster.pool().destroy(writer);
      case DISCONNECT -> network.disconnect(cluster.gateway(), writer);
      case PAUSE -> {
        writer.process().freeze();
        load.awaitProgress();
        writer.process().thaw();
      }
    }
  }

  private void relocateWithOpenTransactions(ExactLoad load) throws Exception {
    try (RespConnection unchanged = cluster.connect("load");
        RespConnection changed = cluster.connect("load")) {
      // In the slot of a busy counter.
      unchanged.call("WATCH", "{counter}quiet");
      changed.call("WATCH", "{counter}restored");
      changed.call("SET", "{counter}restored", "1");
      changed.call("DEL", "{counter}restored");
      for (RespConnection client : List.of(unchanged, changed)) {
        client.call("MULTI");
        client.call("INCR", "{counter}quiet");
      }
      long epoch = cluster.epoch("load");
      cluster.api().post("/tables/load/relocate", Map.of()).good();
      ServerlessCluster.await("the table has moved", () -> cluster.epoch("load") > epoch);
      load.awaitProgress();

      assertThat(changed.call("EXEC").isNull()).isTrue();
      assertThat(unchanged.call("EXEC").items()).hasSize(1);
    }
  }

  private long replays() {
    return cluster.gateway().says("/metrics").lines()
        .filter(line -> line.startsWith("pika_gateway_replays_total"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ')))).sum();
  }

  @Test
  void lostRepliesSurviveAFlushASuspendAndTheTrimmingOfTheWal() throws IOException {
    cluster.createTable("lost");
    try (RespConnection direct = TestCluster.connect(cluster.processes().node(1), "lost", "");
        RespConnection popper = cluster.connect("lost");
        RespConnection flusher = cluster.connect("lost")) {
      direct.timeout(ServerlessCluster.TIMEOUT);
      popper.call("RPUSH", "queue", "job");
      Member writer = cluster.compute("lost").orElseThrow();
      network.holdReplies(cluster.gateway(), writer);
      popper.send("BLPOP", "queue", "0");
      popper.flush();
      awaitEmpty(direct);
      direct.call("SET", "flushed", "1");
      flusher.send("FLUSHDB");
      flusher.flush();
      awaitEmpty(direct);
      direct.call("RPUSH", "queue", "later");

      cluster.gateway().process().freeze();
      network.disconnect(cluster.gateway(), writer);
      network.heal();
      cluster.suspendAndTrim("lost");
      cluster.gateway().process().thaw();

      assertThat(popper.read().items()).containsExactly(RespValue.bulk("queue"), RespValue.bulk("job"));
      assertThat(flusher.read().text()).isEqualTo("OK");
      assertThat(direct.call("KEYS", "*").items()).containsExactly(RespValue.bulk("queue"));
    }
  }

  private static void awaitEmpty(RespConnection client) {
    await().atMost(ServerlessCluster.TIMEOUT).until(() -> client.call("DBSIZE").number() == 0);
  }
}
