package io.pika.cli.command.monitoring;

import io.pika.cli.api.ApiException;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.serverless.ServerlessOutput;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "serverless", mixinStandardHelpOptions = true, description = {
    "Show the compute pool, WAL groups, storage servers and gateways.", "Wakes no table."})
public final class ServerlessCommand implements Callable<Integer> {
  private final Surroundings surroundings;

  @Mixin private final ManagerOptions manager = new ManagerOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  public ServerlessCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    ServerlessOutput.status(output.screen(surroundings), manager.api(surroundings).get("/serverless"));
    return ExitCode.OK;
  }
}
