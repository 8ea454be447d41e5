package io.pika.cli.command.placement;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.job.WaitOptions;
import io.pika.cli.show.Column;
import io.pika.core.bytes.Bytes;
import io.pika.core.text.KeyText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "range", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = "Inspect, split and merge the key ranges of a range table.")
public final class KeyRangeCommands implements Runnable {
  private static final String TABLE_HELP = "Name of the table.";
  private static final List<Column> COLUMNS = List.of(Column.of("start", "start"), Column.of("end", "end"),
      Column.of("boundary", "boundary"), Column.number("slot", "slot"), Column.number("leader", "leader"),
      Column.number("keys", "keys"), Column.bytes("size", "bytes"),
      Column.number("ops/s", "operationsPerSecond"));

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  /** The partitioning options of {@code table create}. */
  public static final class Partitioning {
    @Option(names = "--partition", paramLabel = "KIND", description = "How keys map to slots: hash, or range, which keeps them in order. Default: hash.") private @Nullable String kind;

    @Option(names = "--split-at", paramLabel = "KEY", split = ",", description = "With --partition range: the keys at which ranges start. Write a comma or binary byte as \\xNN.") private @Nullable List<String> splitAt;

    public void addTo(Map<String, Object> body) {
      if (kind != null) {
        body.put("partition", kind);
      }
      if (splitAt != null) {
        body.put("splitAt", splitAt);
      }
    }
  }

  public KeyRangeCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "list", aliases = "ls", mixinStandardHelpOptions = true, description = "List a table's ranges in key order, with their size and load.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "TABLE", description = TABLE_HELP) String table) throws Exception {
    JsonNode found = manager.api(surroundings).get(path(table));
    output.screen(surroundings).list(found, COLUMNS, found.path("ranges"));
    return ExitCode.OK;
  }

  @Command(name = "split", mixinStandardHelpOptions = true, description = "Split a range in two while the table stays online.")
  int split(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "TABLE", description = TABLE_HELP) String table,
      @Parameters(paramLabel = "KEY", description = "First key of the new range.") String key)
      throws Exception {
    ManagerApi api = manager.api(surroundings);
    wait.finish(api, output.screen(surroundings),
        api.order("POST", path(table) + "/split", Map.of("at", key)),
        "the range is split");
    return ExitCode.OK;
  }

  @Command(name = "merge", mixinStandardHelpOptions = true, description = {
      "Merge two neighbouring ranges while the table stays online.", "The smaller one may hold up to 8 MB."})
  int merge(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "TABLE", description = TABLE_HELP) String table,
      @Parameters(paramLabel = "KEY", description = "The boundary to remove.") String key) throws Exception {
    ManagerApi api = manager.api(surroundings);
    wait.finish(api, output.screen(surroundings),
        api.order("POST", path(table) + "/merge", Map.of("at", key)),
        "the ranges are merged");
    return ExitCode.OK;
  }

  static int slotOf(ManagerApi api, String table, String key) throws Exception {
    int slot = 0;
    for (JsonNode range : api.get(path(table)).path("ranges")) {
      if (!range.has("start")) {
        throw new IOException("finding a key in a range table needs the operator role");
      }
      if (KeyText.parse(range.path("start").asString()).compareTo(Bytes.of(key)) <= 0) {
        slot = range.path("slot").asInt();
      }
    }
    return slot;
  }

  private static String path(String table) {
    return "/tables/" + ManagerApi.part(table) + "/ranges";
  }
}
