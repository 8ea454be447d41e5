package io.pika.cli.command.table;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "read-consistency", mixinStandardHelpOptions = true, description = "Set the consistency of reads from a serverless table's readers.")
public final class ReadConsistencyCommand implements Callable<Integer> {
  private final Surroundings surroundings;

  @Mixin ManagerOptions manager = new ManagerOptions();
  @Mixin OutputOptions output = new OutputOptions();
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the table.") String name = "";
  @Parameters(index = "1", paramLabel = "LEVEL", description = "strong (linearizable, the default), session (a connection sees its own writes) or eventual.") String level = "";

  public ReadConsistencyCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    output.screen(surroundings).done(
        manager.api(surroundings).order("PUT", "/tables/" + ManagerApi.part(name) + "/read-consistency",
            Map.of("readConsistency", level)),
        "table " + name + " has " + level + " reads");
    return ExitCode.OK;
  }
}
