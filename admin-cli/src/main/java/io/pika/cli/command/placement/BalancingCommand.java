package io.pika.cli.command.placement;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.job.WaitOptions;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "balancing", mixinStandardHelpOptions = true, description = {
    "Show or change a classic table's automatic balancing.",
    "Options that are omitted stay unchanged."}, footer = {"",
        "Example:", "  ./pika balancing events --moves on --split-megabytes 512"})
public final class BalancingCommand implements Callable<Integer> {
  private enum Choice {
    on, off
  }

  private final Surroundings surroundings;

  @Mixin ManagerOptions manager = new ManagerOptions();
  @Mixin OutputOptions output = new OutputOptions();
  @Mixin WaitOptions wait = new WaitOptions();
  @Parameters(paramLabel = "TABLE", description = "Name of the table.") String table = "";
  @Option(names = "--moves", paramLabel = "WHAT", description = "Move slots between nodes to even out load and size: on or off.") private @Nullable Choice moves;
  @Option(names = "--split-megabytes", paramLabel = "N", description = "Split a range that is larger than this. 0: never.") private @Nullable Integer splitMegabytes;
  @Option(names = "--split-ops", paramLabel = "N", description = "Split a range that serves more operations per second. 0: never.") private @Nullable Integer splitOps;

  public BalancingCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    Map<String, Object> body = new LinkedHashMap<>();
    Optional.ofNullable(moves).ifPresent(choice -> body.put("moves", choice == Choice.on));
    Optional.ofNullable(splitMegabytes).ifPresent(limit -> body.put("splitMegabytes", limit));
    Optional.ofNullable(splitOps).ifPresent(limit -> body.put("splitOps", limit));
    ManagerApi api = manager.api(surroundings);
    Screen screen = output.screen(surroundings);
    String path = "/tables/" + ManagerApi.part(table);
    if (body.isEmpty()) {
      screen.card(api.get(path),
          List.of(Column.computed("moves", row -> row.at("/balancing/moves").asBoolean(false) ? "on" : "off"),
              Column.computed("split-megabytes", row -> row.at("/balancing/splitMegabytes").asString("0")),
              Column.computed("split-ops", row -> row.at("/balancing/splitOps").asString("0"))));
    } else {
      wait.finish(api, screen, api.order("PUT", path + "/balancing", body),
          "saved the balancing policy of table " + table);
    }
    return ExitCode.OK;
  }
}
