package io.pika.cli.command.cluster;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.KeyLists;
import io.pika.cli.command.LimitOption;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.job.WaitOptions;
import io.pika.cli.command.placement.MoveOptions;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.body.NodeBody;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "node", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = "Inspect, drain, replace and remove nodes.")
public final class NodeCommands implements Runnable {
  public static final List<Column> COLUMNS = List.of(Column.number("id", "id"), Column.of("state", "state"),
      Column.computed("address", NodeBody.class, NodeCommands::address),
      Column.of("version", "softwareVersion"), Column.number("slots", "slots"), Column.number("keys", "keys"),
      Column.bytes("memory", "memoryUsedBytes"),
      Column.bytes("disk", "diskUsedBytes"), Column.number("clients", "connections"),
      Column.of("error", "trouble"));

  /** New columns go last: scripts read TSV output by position. */
  static final List<Column> COLUMNS_WITH_ROLES = Stream.concat(COLUMNS.stream(),
      Stream.of(Column.of("name", "name"), Column.of("roles", "roles"), Column.of("table", "table")))
      .toList();

  private static final List<Column> SLOW = List.of(Column.of("at", "at"),
      Column.number("microseconds", "micros"),
      Column.of("table", "table"), Column.of("client", "client"), KeyLists.COMMAND);

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public NodeCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "list", aliases = "ls", mixinStandardHelpOptions = true, description = "List all nodes.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode nodes = manager.api(surroundings).get("/nodes");
    output.screen(surroundings).list(nodes, COLUMNS_WITH_ROLES, nodes.path("nodes"));
    return ExitCode.OK;
  }

  @Command(name = "show", mixinStandardHelpOptions = true, description = "Show a node's details.")
  int show(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "ID", description = "Node ID, from node list.") int id)
      throws Exception {
    JsonNode node = manager.api(surroundings).get("/nodes/" + id);
    List<Column> fields = node.propertyNames().stream().sorted().map(name -> Column.of(words(name), name))
        .toList();
    output.screen(surroundings).card(node, fields);
    return ExitCode.OK;
  }

  @Command(name = "slow-log", mixinStandardHelpOptions = true, description = {
      "Show a node's recent slow commands, for all tables.",
      "The node setting slowlog-log-slower-than sets the threshold."})
  int slowLog(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin LimitOption limit,
      @Parameters(paramLabel = "ID", description = "Node ID, from node list.") int id)
      throws Exception {
    JsonNode commands = manager.api(surroundings).get("/nodes/" + id + "/slow-log" + limit.query());
    output.screen(surroundings).list(commands, SLOW, commands.path("entries"));
    return ExitCode.OK;
  }

  @Command(name = "hot-keys", mixinStandardHelpOptions = true, description = {
      "Show the most accessed keys in the slots that a node leads.",
      "Rates are estimated by sampling 1 command in 64. For one table, use table hot-keys."})
  int hotKeys(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin LimitOption limit,
      @Parameters(paramLabel = "ID", description = "Node ID, from node list.") int id)
      throws Exception {
    return KeyLists.hot(manager.api(surroundings), output.screen(surroundings),
        "/nodes/" + id + "/hot-keys" + limit.query());
  }

  @Command(name = "drain", mixinStandardHelpOptions = true, description = {
      "Move all replicas off a node while clients keep running.",
      "The node stays in the cluster and gets no new replicas until node undrain. A drained node can be stopped or removed.",
      "A compute node hands its tables over within ten minutes, and then exits."}, footer = {
          "", "Example:", "  ./pika node drain 3 --dry-run    # show the planned moves"})
  int drain(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin MoveOptions move,
      @Parameters(paramLabel = "ID", description = "Node ID, from node list.") int id)
      throws Exception {
    return move.carryOut(manager.api(surroundings), output.screen(surroundings), "/nodes/" + id + "/drain",
        Map.of(),
        "node " + id + " is drained");
  }

  @Command(name = "replace", mixinStandardHelpOptions = true, description = {
      "Move all of a node's replicas to another node, then remove it.",
      "Tables stay online. The old node's process exits at the end, so point its clients to another address first."}, footer = {
          "", "Examples:",
          "  ./pika node replace 3 --by 4 --dry-run    # show the planned moves",
          "  ./pika node replace 3 --by 4"})
  int replace(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin MoveOptions move,
      @Parameters(paramLabel = "ID", description = "ID of the node to replace.") int id,
      @Option(names = "--by", required = true, paramLabel = "ID", description = "ID of the replacement node.") int by,
      @Option(names = "--fewer-zones", description = "Proceed even if a slot's replicas would span fewer zones.") boolean fewerZones)
      throws Exception {
    return move.carryOut(manager.api(surroundings), output.screen(surroundings), "/nodes/" + id + "/replace",
        Map.of("by", by, "fewerZones", fewerZones),
        "node " + by + " has replaced node " + id + ", which is removed");
  }

  @Command(name = "undrain", mixinStandardHelpOptions = true, description = {
      "Allow a drained or draining node to hold replicas again.",
      "Run ./pika rebalance to move slots to it."})
  int undrain(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "ID", description = "Node ID, from node list.") int id)
      throws Exception {
    JsonNode node = manager.api(surroundings).order("POST", "/nodes/" + id + "/undrain", null);
    output.screen(surroundings).done(node, "node " + id + " can hold replicas again");
    return ExitCode.OK;
  }

  @Command(name = "remove", aliases = "rm", mixinStandardHelpOptions = true, description = {
      "Remove a stopped node from the cluster permanently.",
      "Its replicas are rebuilt on other nodes. If it holds the only replica of a slot, --accept-loss is"
          + " required and that slot starts empty. Asks for confirmation."})
  int remove(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "ID", description = "Node ID, from node list.") int id,
      @Option(names = "--accept-loss", description = "Proceed even if data is lost.") boolean acceptLoss,
      @Option(names = {"-y", "--yes"}, description = "Skip the confirmation prompt.") boolean yes)
      throws Exception {
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    NodeBody node = api.get("/nodes/" + id, NodeBody.class);
    if (!yes) {
      screen.hint("This removes " + node.label() + " (ID " + id + ", " + address(node) + ") from the cluster"
          + (acceptLoss ? " and loses the data that only it holds" : "") + ". Type its ID to continue:");
      String answer = new BufferedReader(new InputStreamReader(surroundings.in(), StandardCharsets.UTF_8))
          .readLine();
      if (answer == null || !answer.strip().equals(String.valueOf(id))) {
        screen.hint("nothing was changed");
        return ExitCode.FAILED;
      }
    }
    JsonNode job = api.order("DELETE", "/nodes/" + id + (acceptLoss ? "?force=true" : ""), null);
    wait.finish(api, screen, job, "node " + id + " is removed");
    return ExitCode.OK;
  }

  public static String address(NodeBody node) {
    return node.host() + ":" + node.clientPort();
  }

  /** {@code memoryUsedBytes} as {@code memory used bytes}. */
  private static String words(String field) {
    return field.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
  }
}
