package io.pika.cli.command.monitoring;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.LimitOption;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

@Command(name = "timeline", mixinStandardHelpOptions = true, description = {
    "Show cluster events, newest first.",
    "Events cover nodes, leaders, tables, alerts and jobs."})
public final class TimelineCommand implements Callable<Integer> {
  private static final List<Column> COLUMNS = List.of(Column.number("id", "id"), Column.of("at", "at"),
      Column.of("severity", "severity"), Column.of("event", "text"));

  @Mixin private final ManagerOptions manager = new ManagerOptions();
  @Mixin private final OutputOptions output = new OutputOptions();
  @Mixin private final LimitOption limit = new LimitOption();

  @Option(names = "--before", paramLabel = "ID", description = "Show only events older than this ID.")
  @Nullable Long before;

  private final Surroundings surroundings;

  public TimelineCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    JsonNode answer = manager.api(surroundings)
        .get("/occurrences" + limit.query() + (before == null ? "" : "&before=" + before));
    output.screen(surroundings).list(answer, COLUMNS, answer.path("occurrences"));
    return ExitCode.OK;
  }
}
