package io.pika.cli.command.cluster;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.job.JobWait;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.Member;
import io.pika.cli.local.Revival;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import io.pika.cli.startup.Startup;
import io.pika.manager.rest.body.ClusterBody;
import io.pika.manager.rest.body.NodeBody;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A rolling restart. The manager does each node as a job of its own; what is between them is done here. */
@Command(name = "restart", mixinStandardHelpOptions = true, description = {
    "Restart the nodes and then the managers, one at a time.",
    "Use it to apply an upgrade or new settings. Each node transfers leadership first, and must be back in sync before the next one restarts. If a node does not return, the restart stops; run the command again to continue.",
    "Active serverless tables are suspended, and wake on new compute processes.",
    "Processes of the local cluster are started from the current build. Others need a supervisor such as systemd."}, footer = {
        "", "Examples:",
        "  ./pika restart --dry-run    # list the slots that would pause",
        "  ./pika restart              # all nodes and managers",
        "  ./pika restart 3            # only node 3"})
public final class RestartCommand implements Callable<Integer> {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);
  private static final List<Column> PLAN = List.of(Column.number("node", "node"),
      Column.number("leaderships to transfer", "slots"),
      Column.computed("would pause", RestartCommand::waiting));

  private final Surroundings surroundings;

  @Mixin private ManagerOptions manager = new ManagerOptions();
  @Mixin private OutputOptions output = new OutputOptions();

  @Parameters(paramLabel = "NODE", arity = "0..*", description = "Restart only the nodes with these ids, and no manager. Default: all.") private List<Integer> nodes = List
      .of();

  @Option(names = "--accept-pause", description = "Also restart a node whose slots have too few other replicas. Their clients wait, and get errors after request-timeout.") private boolean acceptPause;

  @Option(names = "--dry-run", description = "List the slots that would pause, without restarting anything.") private boolean dryRun;

  @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "300", description = "Maximum time to wait for each process. Default: ${DEFAULT-VALUE}.") private int timeoutSeconds;

  public RestartCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    ManagerApi api = manager.api(surroundings);
    Screen screen = output.screen(surroundings);
    if (manager.isLocal(surroundings) && !dryRun && restartStandalone(screen)) {
      return ExitCode.OK;
    }
    List<NodeBody> known = api.nodes();
    List<Integer> chosen = nodes.isEmpty()
        ? known.stream().filter(node -> !node.isCompute()).map(NodeBody::id).toList()
        : nodes;
    JsonNode plans = plans(api, chosen);
    if (dryRun) {
      screen.list(plans, PLAN, plans.path("nodes"));
      return ExitCode.OK;
    }
    refuseUnlessAccepted(plans, known);
    Optional<Revival> revival = manager.isLocal(surroundings)
        ? Revival.of(surroundings.cluster(surroundings.dir(manager.dir)), screen::hint)
        : Optional.empty();
    try (Progress progress = new Progress(screen)) {
      for (int node : chosen) {
        String name = name(known, node);
        restart(api, screen, node);
        progress.done(name + " was restarted");
      }
      if (nodes.isEmpty()) {
        new ComputeRenewal(api, progress, Duration.ofSeconds(timeoutSeconds)).renewAll();
        restartManagers(api, progress);
        if (revival.isPresent()) {
          revival.get().restartRemainingManagers(progress, Duration.ofSeconds(timeoutSeconds));
        }
      }
    } finally {
      close(revival);
    }
    return ExitCode.OK;
  }

  /** False if the local directory holds no standalone server. */
  private boolean restartStandalone(Screen screen)
      throws IOException, LocalTrouble, ApiException, InterruptedException {
    LocalCluster cluster = surroundings.cluster(surroundings.dir(manager.dir));
    Optional<ClusterDir.Description> found = cluster.dir().description()
        .filter(ClusterDir.Description::isStandalone);
    if (found.isPresent()) {
      try (LocalCluster.Hold _ = cluster.hold(); Progress progress = new Progress(screen)) {
        cluster.stop(new Member.Standalone(), Duration.ofSeconds(timeoutSeconds));
        new Startup(cluster, progress, Duration.ofSeconds(timeoutSeconds)).run(found.get());
      }
    }
    return found.isPresent();
  }

  private static void close(Optional<Revival> revival) throws IOException {
    if (revival.isPresent()) {
      revival.get().close();
    }
  }

  /** Of each node what would become of its slots, before anything is done. */
  private JsonNode plans(ManagerApi api, List<Integer> chosen) throws ApiException, InterruptedException {
    ObjectNode all = JsonNodeFactory.instance.objectNode();
    ArrayNode list = all.putArray("nodes");
    for (int node : chosen) {
      JsonNode plan = api.post("/nodes/" + node + "/restart?dry-run=true", Map.of());
      list.addObject().put("node", node).put("slots", plan.path("slots").asInt()).set("waiting",
          plan.path("waiting"));
    }
    return all;
  }

  private static String name(List<NodeBody> known, int id) {
    return known.stream().filter(node -> node.id() == id).findFirst().map(NodeBody::label)
        .orElse("node " + id);
  }

  private void refuseUnlessAccepted(JsonNode plans, List<NodeBody> known) throws ApiException {
    String waiting = plans.path("nodes").valueStream().filter(node -> !node.path("waiting").isEmpty())
        .map(node -> name(known, node.path("node").asInt()) + ": " + waiting(node))
        .collect(Collectors.joining("; "));
    if (!waiting.isEmpty() && !acceptPause) {
      throw new ApiException(ApiException.Kind.REFUSED,
          "some slots have too few replicas to stay available while a node restarts (" + waiting
              + "); accept a pause of a few seconds with --accept-pause, or add replicas with ./pika table set --replicas");
    }
  }

  /** {@code 22 slots of shop, 64 of default}. */
  private static String waiting(JsonNode node) {
    return node.path("waiting").valueStream()
        .map(table -> Cells.count(table.path("slots").asInt(), "slots") + " of "
            + table.path("table").asString(""))
        .collect(Collectors.joining(", "));
  }

  private void restart(ManagerApi api, Screen screen, int node) throws ApiException, InterruptedException {
    new JobWait(api, screen).await(
        api.order("POST", "/nodes/" + node + "/restart", Map.of("acceptPause", acceptPause)),
        Duration.ofSeconds(timeoutSeconds));
  }

  /** Each when it leads, until one leads that was restarted: those that stand by know nobody who may ask for it. */
  private void restartManagers(ManagerApi api, Progress progress) throws ApiException, InterruptedException {
    Set<String> restarted = new HashSet<>();
    ClusterBody leading = api.get("/cluster", ClusterBody.class);
    while (restarted.add(leading.manager())) {
      String address = leading.manager();
      api.post("/manager/restart", Map.of());
      leading = awaitAnother(api, leading, progress);
      progress.done("manager " + address + " was restarted");
    }
  }

  /** Another process that leads, of the same manager or of another one. */
  private ClusterBody awaitAnother(ManagerApi api, ClusterBody before, Progress progress)
      throws ApiException, InterruptedException {
    long deadline = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
    while (true) {
      progress.waiting("waiting for a leading manager");
      Thread.sleep(BETWEEN_LOOKS);
      try {
        ClusterBody now = api.get("/cluster", ClusterBody.class);
        if (!now.manager().equals(before.manager())
            || !now.managerStartedAt().equals(before.managerStartedAt())) {
          return now;
        }
      } catch (ApiException trouble) {
        boolean mayPass = trouble.kind() == ApiException.Kind.UNREACHABLE
            || trouble.kind() == ApiException.Kind.BROKEN;
        if (!mayPass || System.nanoTime() - deadline > 0) {
          throw trouble;
        }
      }
      if (System.nanoTime() - deadline > 0) {
        throw new ApiException(ApiException.Kind.FAILED,
            "the manager did not restart within " + timeoutSeconds + " s");
      }
    }
  }
}
