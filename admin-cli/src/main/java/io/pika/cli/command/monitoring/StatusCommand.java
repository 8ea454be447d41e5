package io.pika.cli.command.monitoring;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.cluster.ComputeRenewal;
import io.pika.cli.command.cluster.NodeCommands;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.Member;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "status", mixinStandardHelpOptions = true, description = {
    "Show the local processes and the state of all nodes.",
    "Exits with 0 if the cluster is healthy, 3 if no manager answers, and 1 otherwise."})
public final class StatusCommand implements Callable<Integer> {
  private static final List<Column> PROCESSES = List.of(Column.of("process", "process"),
      Column.number("id", "node"),
      Column.of("state", "state"),
      Column.number("pid", "pid"), Column.of("uptime", "uptime"), Column.number("port", "port"));
  private static final List<Column> PROCESSES_WITH_ROLES = Stream.concat(PROCESSES.stream(), Stream.of(
      Column.of("roles", "roles"), Column.of("table", "table"))).toList();

  private static final List<Column> NAMED_NODES = Stream
      .concat(Stream.of(Column.computed("node", Cells::nodeName)), NodeCommands.COLUMNS.stream()).toList();

  private final Surroundings surroundings;
  private final InstantSource clock = InstantSource.system();

  @Mixin private final ManagerOptions manager = new ManagerOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  public StatusCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    Screen screen = output.screen(surroundings);
    LocalCluster local = surroundings.cluster(surroundings.dir(manager.dir));
    ObjectNode status = JsonMapper.shared().createObjectNode();
    Optional<ClusterDir.Description> description = local.dir().description();
    Map<Member, ObjectNode> processes = description.isPresent()
        ? processes(local, description.get())
        : Map.of();
    status.putArray("processes").addAll(processes.values());
    boolean all = processes.values().stream().allMatch(row -> row.has("pid"));
    ManagerApi api = manager.api(surroundings);
    try {
      status.set("cluster", api.get("/cluster"));
      status.set("nodes", api.get("/nodes").path("nodes"));
      status.set("failover", api.get("/failover"));
      description.ifPresent(cluster -> nameNodes(cluster, processes, status.path("nodes")));
      description.filter(cluster -> cluster.etcd() != null).ifPresent(cluster -> nameLeader(cluster, status));
    } catch (ApiException silent) {
      show(screen, status);
      throw silent;
    }
    show(screen, status);
    // Compute nodes come and go; the manager replaces a silent one by itself.
    boolean nodesUp = status.path("nodes").valueStream().filter(node -> !ComputeRenewal.isCompute(node))
        .allMatch(node -> node.path("state").asString("").equals("alive"));
    boolean led = status.path("failover").path("waiting").isEmpty();
    return all && nodesUp && led ? ExitCode.OK : ExitCode.FAILED;
  }

  private Map<Member, ObjectNode> processes(LocalCluster local, ClusterDir.Description description)
      throws IOException {
    Map<Member, ObjectNode> rows = new LinkedHashMap<>();
    for (Member member : local.members(description)) {
      Optional<ProcessHandle> process = local.running(member);
      ObjectNode row = JsonMapper.shared().createObjectNode().put("process", member.name())
          .put("state", process.isPresent() ? "running" : "not running");
      process.ifPresent(handle -> {
        row.put("pid", handle.pid());
        handle.info().startInstant().ifPresent(start -> row.put("uptime", since(start)));
      });
      if (member instanceof Member.Fixed fixed) {
        rows.put(member, row.put("port", description.ports().main(fixed)));
      } else if (process.isPresent()) {
        rows.put(member, row);
      }
    }
    return rows;
  }

  /** Ids come from the manager, in the order in which nodes registered: of several for one member, the highest is current. */
  private static void nameNodes(ClusterDir.Description cluster, Map<Member, ObjectNode> processes,
      JsonNode nodes) {
    processes.forEach((member, row) -> nodes.valueStream().filter(node -> cluster.isNodeOf(member, node))
        .max(Comparator.comparingInt(node -> node.path("id").asInt())).ifPresent(node -> {
          row.set("node", node.path("id")).set("port", node.path("clientPort"));
          if (cluster.serverless() != null) {
            Stream.of("roles", "table").filter(node::has).forEach(field -> row.set(field, node.path(field)));
          }
        }));
  }

  private static void nameLeader(ClusterDir.Description cluster, ObjectNode status) {
    String url = status.path("cluster").path("manager").asString("");
    cluster.managers().stream().filter(each -> url.endsWith(":" + cluster.ports().main(each)))
        .forEach(leader -> status.put("leadingManager", leader.name()));
  }

  private String since(Instant start) {
    return Cells.duration(Duration.between(start, clock.instant()));
  }

  private static void show(Screen screen, ObjectNode status) {
    switch (screen.form()) {
      case JSON -> screen.json(status);
      case TSV -> screen.list(status, NodeCommands.COLUMNS, status.path("nodes"));
      case TABLE -> {
        JsonNode cluster = status.path("cluster");
        if (cluster.isObject()) {
          screen.say("cluster " + cluster.path("clusterId").asString("") + ", version "
              + cluster.path("softwareVersion").asString("") + ", "
              + Cells.count(cluster.path("tables").asLong(0), "tables") + ", "
              + Cells.count(cluster.path("keys").asLong(0), "keys"));
          if (status.has("leadingManager")) {
            screen.say("leading manager: " + status.path("leadingManager").asString());
          }
          screen.say("");
        }
        if (!status.path("processes").isEmpty()) {
          boolean roles = status.path("processes").valueStream().anyMatch(row -> row.has("roles"));
          screen.list(status, roles ? PROCESSES_WITH_ROLES : PROCESSES, status.path("processes"));
          screen.say("");
        }
        if (!status.path("nodes").isEmpty()) {
          screen.list(status, NAMED_NODES, status.path("nodes"));
        }
        if (!status.path("failover").path("waiting").isEmpty()) {
          screen.say("");
          screen.say("some slots have no leader: ./pika failover show");
        }
      }
    }
  }
}
