package io.pika.cli.command.cluster;

import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import io.pika.manager.rest.body.WalRecoveryBody;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "wal", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = "Repair WAL groups.")
public final class WalCommands implements Runnable {
  private static final int WAIT_SECONDS = 10;

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public WalCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "recover", mixinStandardHelpOptions = true, description = {
      "Continue a WAL group from its last member, after the others have lost their disks.",
      "Acknowledged writes that neither that member nor the object store has are lost. Asks for confirmation."})
  int recover(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "GROUP", description = "Id of the WAL group.") int group,
      @Option(names = "--dry-run", description = "Show what may be lost, and change nothing.") boolean dryRun,
      @Option(names = {"-y", "--yes"}, description = "Skip the confirmation prompt.") boolean yes)
      throws Exception {
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    String path = "/wal-groups/" + group + "/recovery";
    if (dryRun || !yes) {
      JsonNode answer = api.get(path);
      WalRecoveryBody preview = Bodies.read(answer, WalRecoveryBody.class);
      if (dryRun || !preview.canRecover()) {
        screen.done(answer, describe(preview));
        return preview.canRecover() ? ExitCode.OK : ExitCode.REFUSED;
      }
      if (!confirm(screen, preview)) {
        screen.hint("nothing was changed");
        return ExitCode.FAILED;
      }
    }
    JsonNode answer = api.order("POST", path + "?wait=" + WAIT_SECONDS, null);
    screen.done(answer, describe(Bodies.read(answer, WalRecoveryBody.class)) + "\nWAL group " + group
        + (answer.path("done").asBoolean(false) ? " is recovered" : " is being recovered")
        + "; ./pika serverless shows when it has all its members again");
    return ExitCode.OK;
  }

  private boolean confirm(Screen screen, WalRecoveryBody preview) throws IOException {
    describe(preview).lines().forEach(screen::hint);
    screen.hint("Type the group's id to continue:");
    String answer = new BufferedReader(new InputStreamReader(surroundings.in(), StandardCharsets.UTF_8))
        .readLine();
    return answer != null && answer.strip().equals(Integer.toString(preview.group()));
  }

  private static String describe(WalRecoveryBody recovery) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "logs: " + recovery.members().stream().map(member -> "node " + member.node() + " " + member.log())
            .collect(Collectors.joining(", ")));
    if (recovery.survivor() != null) {
      String writes = recovery.missingAfter() == null
          ? "that are not uploaded"
          : "after " + recovery.missingAfter();
      lines.add(recovery.tables().isEmpty()
          ? "node " + recovery.survivor() + " has every acknowledged write"
          : "writes " + writes + " may be missing from these tables: "
              + String.join(", ", recovery.tables()));
    }
    if (!recovery.canRecover()) {
      lines.add("cannot recover: " + recovery.reason() + "; " + recovery.hint());
    }
    return lines.stream().map(TextTable::clean).collect(Collectors.joining("\n"));
  }
}
