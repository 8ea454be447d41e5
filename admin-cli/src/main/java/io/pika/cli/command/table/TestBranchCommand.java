package io.pika.cli.command.table;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "test-branch", mixinStandardHelpOptions = true, description = {
    "Create a branch for one test, and print its URL.",
    "The branch gets a generated name and password, and expires by itself."}, footer = {"", "Examples:",
        "  ./pika table test-branch dev/db0", "  ./pika table test-branch acme/fixtures --ttl 1h -o json"})
public final class TestBranchCommand implements Callable<Integer> {
  /** Longer than the manager waits for the branch. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Surroundings surroundings;

  @Mixin private final ManagerOptions manager = new ManagerOptions();
  @Mixin private final OutputOptions output = new OutputOptions();
  @Parameters(paramLabel = "SOURCE", description = "Name of the serverless table.") private String source = "";
  @Option(names = "--ttl", paramLabel = "DURATION", description = "Drop the branch after this time. Default: 10m.") private @Nullable String ttl;

  public TestBranchCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    JsonNode branch = manager.api(surroundings).withTimeout(TIMEOUT).post(
        "/tables/" + ManagerApi.part(source) + "/test-branches", ttl == null ? Map.of() : Map.of("ttl", ttl));
    output.screen(surroundings).done(branch, branch.path("url").asString(""));
    return ExitCode.OK;
  }
}
