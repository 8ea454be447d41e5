package io.pika.tests.serverless;

import io.pika.testkit.process.JavaProcess;
import io.pika.testkit.process.Member;
import io.pika.testkit.process.ServerlessCluster;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/** Kills, pauses or partitions one of the processes that serve a serverless table. */
public record ServerlessFaults(ServerlessCluster cluster, String table, Random random) {
  public enum Fault {
    KILL_COMPUTE, PAUSE_COMPUTE, PARTITION_COMPUTE, KILL_WAL_LEADER, PAUSE_WAL_LEADER, PARTITION_WAL_LEADER,
    KILL_STORAGE,
    PAUSE_STORAGE, PARTITION_STORAGE, KILL_GATEWAY, PAUSE_GATEWAY, PARTITION_GATEWAY, KILL_MANAGER,
    PAUSE_MANAGER, PARTITION_MANAGER
  }

  /** A cluster with three compute nodes and short timeouts, not started yet. */
  public static ServerlessCluster prepareCluster() {
    // The checkers allow an unanswered write 20 s to take effect, so none may be held longer.
    ServerlessCluster cluster = ServerlessCluster.prepare(ServerlessCluster.layout()
        .node("compute-3", "compute").nodeSetting("wake-timeout", "15s").nodeSetting("request-timeout", "5s")
        .breakableNetwork());
    cluster.processes().manager().set("heartbeat-interval", "500ms");
    cluster.processes().manager().set("compute-timeout", "3s");
    return cluster;
  }

  public Member victim(Fault fault) {
    return switch (fault) {
      case KILL_COMPUTE, PAUSE_COMPUTE, PARTITION_COMPUTE -> find(this::anyWriter);
      case KILL_WAL_LEADER, PAUSE_WAL_LEADER, PARTITION_WAL_LEADER ->
        find(() -> cluster.node(cluster.status().get("walGroups").get(0).path("leader").asInt(0)));
      case KILL_STORAGE, PAUSE_STORAGE, PARTITION_STORAGE ->
        find(() -> cluster.node(cluster.view(table).get("storageNode").asInt()));
      case KILL_GATEWAY, PAUSE_GATEWAY, PARTITION_GATEWAY -> cluster.gateway();
      case KILL_MANAGER, PAUSE_MANAGER, PARTITION_MANAGER -> cluster.processes().manager();
    };
  }

  private Optional<Member> anyWriter() {
    JsonNode ranges = cluster.processes().table(table).get("ranges");
    return cluster.node(ranges.get(random.nextInt(ranges.size())).path("leader").asInt(0));
  }

  static Member find(Callable<Optional<Member>> lookup) {
    return Awaitility.await().atMost(ServerlessCluster.TIMEOUT).pollDelay(Duration.ZERO)
        .until(lookup, Optional::isPresent).orElseThrow();
  }

  /** Returns what ends the fault. */
  public Runnable inject(Fault fault, Member victim) {
    return switch (fault) {
      case KILL_COMPUTE -> {
        victim.kill();
        yield () -> awaitSpare(cluster);
      }
      case KILL_WAL_LEADER, KILL_STORAGE, KILL_GATEWAY, KILL_MANAGER -> {
        victim.kill();
        yield victim::start;
      }
      case PAUSE_COMPUTE, PAUSE_WAL_LEADER, PAUSE_STORAGE, PAUSE_GATEWAY, PAUSE_MANAGER ->
        pause(victim.process());
      case PARTITION_COMPUTE, PARTITION_WAL_LEADER, PARTITION_STORAGE, PARTITION_GATEWAY,
          PARTITION_MANAGER -> {
        cluster.processes().network().cutOff(victim);
        yield cluster.processes().network()::heal;
      }
    };
  }

  /** Returns when the next compute fault finds an idle node. */
  static void awaitSpare(ServerlessCluster cluster) {
    ServerlessCluster.await("the pool has an idle node", () -> hasOrFreesSpare(cluster));
  }

  /**
   * A failover can leave a second shared node, which the manager keeps for {@code demote-after}. This cluster has no further process to
   * start, so an empty pool gets that one back by a drain.
   */
  static boolean hasOrFreesSpare(ServerlessCluster cluster) {
    JsonNode pool = cluster.status().get("pool");
    if (pool.get("idle").asInt() > 0) {
      return true;
    }
    List<JsonNode> shared = pool.get("nodes").valueStream().filter(node -> node.hasNonNull("maxTenants"))
        .toList();
    if (shared.size() > 1 && shared.stream().noneMatch(node -> node.path("draining").asBoolean(false)
        || node.get("state").asString().equals("silent"))) {
      JsonNode emptiest = shared.stream().min(Comparator.comparingInt(node -> node.get("tenants").asInt()))
          .orElseThrow();
      var _ = cluster.api().post("/nodes/" + emptiest.get("id").asInt() + "/drain", Map.of());
    }
    return false;
  }

  private static Runnable pause(JavaProcess process) {
    try {
      process.freeze();
      return process::thaw;
    } catch (IllegalStateException | UncheckedIOException gone) {
      // The suspend won the race, and the released compute node has exited.
      return () -> process.awaitExit(ServerlessCluster.TIMEOUT);
    }
  }
}
