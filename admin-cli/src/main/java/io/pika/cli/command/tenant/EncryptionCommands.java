package io.pika.cli.command.tenant;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import tools.jackson.databind.JsonNode;

@Command(name = "encryption", mixinStandardHelpOptions = true, description = {
    "Show the encryption status, or rotate the master key.",
    "Without a command, shows the status. For a tenant's own keys, see ./pika tenant keys."})
public final class EncryptionCommands implements Callable<Integer> {
  private static final List<Column> FIELDS = List.of(Column.of("enabled", "enabled"),
      Column.of("master key", "masterKey"),
      Column.of("keyrings", "keyrings"), Column.of("pending", "pending"), Column.of("error", "error"));
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Surroundings surroundings;

  @Mixin private final ManagerOptions ownManager = new ManagerOptions();

  @Mixin private final OutputOptions ownOutput = new OutputOptions();

  public EncryptionCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    return status(ownManager, ownOutput);
  }

  @Command(name = "status", mixinStandardHelpOptions = true, description = "Show the master key's fingerprint and the number of keyrings with pending changes.")
  int status(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    output.screen(surroundings).card(api(manager).get("/encryption"), FIELDS);
    return ExitCode.OK;
  }

  @Command(name = "rotate", mixinStandardHelpOptions = true, description = {
      "Rewrap all tenants' keys with a new master key.",
      "First add the new key as the first line of every manager's master-key-file. Keep the old lines until this command succeeds."})
  int rotate(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "600", description = "Maximum time to wait. The rotation continues after a timeout. Default: ${DEFAULT-VALUE}.") int timeoutSeconds)
      throws Exception {
    Screen screen = output.screen(surroundings);
    ManagerApi api = api(manager);
    long deadline = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
    String before = api.get("/encryption").path("masterKey").asString("");
    JsonNode status = api.order("POST", "/encryption/rotate", null);
    String wanted = status.path("masterKey").asString("");
    try (Progress progress = new Progress(screen)) {
      while (status.path("pending").asLong(0) > 0) {
        String pending = TextTable.clean(
            "pending keyrings: " + status.path("pending").asLong() + " " + status.path("error").asString(""))
            .strip();
        if (System.nanoTime() - deadline >= 0) {
          throw new ApiException(ApiException.Kind.FAILED,
              "the rotation is not complete, so keep the old master key; " + pending);
        }
        progress.waiting(pending);
        Thread.sleep(POLL_INTERVAL);
        status = api.get("/encryption");
      }
    }
    String after = status.path("masterKey").asString("");
    if (!after.equals(wanted)) {
      // A manager that takes over wraps the keyrings with the first key of its own file.
      throw new ApiException(ApiException.Kind.FAILED, "the manager now uses master key " + after
          + " instead of " + wanted + ", so keep the old master key; give every manager the same"
          + " master-key-file and rotate again");
    }
    screen.done(status, "all keyrings are wrapped with master key " + after);
    if (after.equals(before)) {
      screen.hint("the master key did not change; a new one must be the first line of master-key-file");
    }
    return ExitCode.OK;
  }

  /** Options before a subcommand would be ignored, and the request would go to another cluster. */
  private ManagerApi api(ManagerOptions manager) throws IOException {
    ParseResult parsed = ownManager.command.commandLine().getParseResult();
    if (parsed.hasSubcommand() && !parsed.matchedOptions().isEmpty()) {
      throw new ParameterException(manager.command.commandLine(),
          "put the options after " + manager.command.name());
    }
    return manager.api(surroundings);
  }
}
