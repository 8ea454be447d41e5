package io.pika.cli.command.placement;

import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.body.TableBody;
import io.pika.proxy.routing.SlotHash;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "slot", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = "Inspect and move a table's slots.")
public final class SlotCommands implements Runnable {
  private static final List<Column> COLUMNS = List.of(Column.computed("slots", SlotCommands::range),
      Column.number("leader", "leader"), Column.of("replicas", "replicas"), Column.number("epoch", "epoch"),
      Column.of("in sync", "inStep"));

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public SlotCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "list", aliases = "ls", mixinStandardHelpOptions = true, description = "List a table's slots, grouped into ranges with the same leader, replicas and epoch.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "TABLE", description = "Name of the table.") String table) throws Exception {
    JsonNode found = manager.api(surroundings).get("/tables/" + ManagerApi.part(table));
    Screen screen = output.screen(surroundings);
    screen.list(found.path("ranges"), COLUMNS, found.path("ranges"));
    hintIfSuspended(screen, Bodies.read(found, TableBody.class));
    return ExitCode.OK;
  }

  @Command(name = "show", mixinStandardHelpOptions = true, description = "Show one slot of a table.")
  int show(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "TABLE", description = "Name of the table.") String table,
      @Parameters(paramLabel = "SLOT", description = "Slot number, starting at 0.") int slot)
      throws Exception {
    TableBody found = manager.api(surroundings).get("/tables/" + ManagerApi.part(table), TableBody.class);
    return card(output.screen(surroundings), found, slot, List.of());
  }

  @Command(name = "of", mixinStandardHelpOptions = true, description = "Show the slot and node of a key.", footer = {
      "", "Example:", "  ./pika slot of shop '{user:1}:name'", "",
      "If a key contains a {hash tag}, only the tag is hashed. Keys with the same tag share a slot."})
  int of(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "TABLE", description = "Name of the table.") String table,
      @Parameters(paramLabel = "KEY", description = "The key.") String key) throws Exception {
    TableBody found = manager.api(surroundings).get("/tables/" + ManagerApi.part(table), TableBody.class);
    int slot = found.keyRanges() != null
        ? KeyRangeCommands.slotOf(manager.api(surroundings), table, key)
        : SlotHash.slot(key.getBytes(StandardCharsets.UTF_8), found.slots());
    return card(output.screen(surroundings), found, slot, List.of(Column.computed("key", row -> key)));
  }

  @Command(name = "move", mixinStandardHelpOptions = true, description = {
      "Move slots to another node while the table stays online.",
      "If the target already has a replica, only leadership is transferred."}, footer = {"", "Examples:",
          "  ./pika slot move shop --slots 0-21 --to 3 --dry-run",
          "  ./pika slot move shop --from 1 --to 3      # all of its replicas on node 1"})
  int move(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin MoveOptions move,
      @Parameters(paramLabel = "TABLE", description = "Name of the table.") String table,
      @Option(names = "--slots", paramLabel = "SLOTS", defaultValue = "", description = "Slot ranges, such as 0-21,40. Default: all.") String slots,
      @Option(names = "--from", paramLabel = "NODE", defaultValue = "0", description = "ID of the source node. Default: each slot's leader.") int from,
      @Option(names = "--to", paramLabel = "NODE", required = true, description = "ID of the target node.") int to)
      throws Exception {
    return move.carryOut(manager.api(surroundings), output.screen(surroundings), "/moves",
        Map.of("table", table, "slots", slots, "from", from, "to", to), "the slots are on node " + to);
  }

  private static int card(Screen screen, TableBody table, int slot, List<Column> before) {
    for (TableBody.Range range : table.ranges()) {
      if (range.from() <= slot && slot <= range.to()) {
        ObjectNode data = JsonMapper.shared().createObjectNode().put("table", table.name()).put("slot", slot)
            .put("leader", range.leader());
        data.set("replicas", JsonMapper.shared().valueToTree(range.replicas()));
        data.put("epoch", range.epoch()).set("inStep", JsonMapper.shared().valueToTree(range.inStep()));
        screen.card(data, Stream.concat(before.stream(),
            List.of(Column.of("table", "table"), Column.of("slot", "slot"), Column.of("leader", "leader"),
                Column.of("replicas", "replicas"), Column.of("epoch", "epoch"),
                Column.of("in sync", "inStep")).stream())
            .toList());
        hintIfSuspended(screen, table);
        return ExitCode.OK;
      }
    }
    screen.hint("pika: table " + table.name() + " has slots 0 to " + (table.slots() - 1));
    return ExitCode.REFUSED;
  }

  private static void hintIfSuspended(Screen screen, TableBody table) {
    if (table.serverlessState().equals("suspended")) {
      screen.hint("table " + table.name() + " is suspended: it has no leader until it wakes");
    }
  }

  static String range(JsonNode range) {
    String from = range.path("from").asString();
    String to = range.path("to").asString();
    return from.equals(to) ? from : from + "-" + to;
  }
}
