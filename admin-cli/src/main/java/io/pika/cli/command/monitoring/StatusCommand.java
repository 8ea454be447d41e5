package io.pika.cli.command.monitoring;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.cluster.NodeCommands;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.Member;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.body.ClusterBody;
import io.pika.manager.rest.body.NodeBody;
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

  private static final List<Column> NAMED_NODES = Stream.concat(
      Stream.of(Column.computed("node", NodeBody.class, NodeBody::label)), NodeCommands.COLUMNS.stream())
      .toList();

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
    } catch (ApiException silent) {
      show(screen, status);
      throw silent;
    }
    List<NodeBody> nodes = Bodies.list(status.path("nodes"), NodeBody.class);
    description.ifPresent(cluster -> nameNodes(cluster, processes, nodes));
    description.filter(cluster -> cluster.etcd() != null).ifPresent(cluster -> nameLeader(cluster, status));
    show(screen, status);
    // Compute nodes come and go; the manager replaces a silent one by itself.
    boolean nodesUp = nodes.stream().allMatch(node -> node.isCompute() || node.isAlive());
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
      List<NodeBody> nodes) {
    processes.forEach((member, row) -> nodes.stream().filter(node -> cluster.isNodeOf(member, node))
        .max(Comparator.comparingInt(NodeBody::id)).ifPresent(node -> {
          row.put("node", node.id()).put("port", node.clientPort());
          if (cluster.serverless() != null) {
            node.roles().forEach(role -> row.withArrayProperty("roles").add(role));
            Optional.ofNullable(node.table()).ifPresent(table -> row.put("table", table));
          }
        }));
  }

  private static void nameLeader(ClusterDir.Description cluster, ObjectNode status) {
    String url = Bodies.read(status.path("cluster"), ClusterBody.class).manager();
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
        if (status.has("cluster")) {
          ClusterBody cluster = Bodies.read(status.path("cluster"), ClusterBody.class);
          screen.say("cluster " + cluster.clusterId() + ", version " + cluster.softwareVersion() + ", "
              + Cells.count(cluster.tables(), "tables") + ", " + Cells.count(cluster.keys(), "keys"));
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
