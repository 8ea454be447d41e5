package io.pika.cli.command.access;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Profiles;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "profile", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = "List and switch between the clusters that login has saved.")
public final class ProfileCommands implements Runnable {
  private static final List<Column> COLUMNS = List.of(Column.of("name", "name"),
      Column.of("current", "current"),
      Column.of("manager", "manager"));

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public ProfileCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "list", aliases = "ls", mixinStandardHelpOptions = true, description = "List the profiles. Tokens are not shown.")
  int list(@Mixin OutputOptions output) throws IOException {
    Profiles saved = Profiles.read(surroundings.environment());
    ObjectNode json = JsonMapper.shared().createObjectNode();
    ArrayNode rows = json.putArray("profiles");
    rows.addObject().put("name", Profiles.LOCAL).put("current", saved.current().equals(Profiles.LOCAL))
        .put("manager", "");
    saved.profiles().forEach((name, profile) -> rows.addObject().put("name", name)
        .put("current", saved.current().equals(name)).put("manager", String.join(",", profile.managers())));
    output.screen(surroundings).list(json, COLUMNS, rows);
    return ExitCode.OK;
  }

  @Command(name = "use", mixinStandardHelpOptions = true, description = "Choose the profile that commands use by default.")
  int use(
      @Parameters(paramLabel = "PROFILE", description = "A saved profile, or local for the local cluster.") String name)
      throws IOException {
    Profiles saved = Profiles.read(surroundings.environment());
    String target = saved.find(name).map(profile -> String.join(",", profile.managers()))
        .orElse("the local cluster");
    saved.using(name).write(surroundings.environment());
    surroundings.screen().say("commands now go to " + target);
    return ExitCode.OK;
  }

  @Command(name = "logout", mixinStandardHelpOptions = true, description = "Delete a saved profile. Its token stays valid until token revoke.")
  public static final class Logout implements Callable<Integer> {
    private final Surroundings surroundings;

    @Parameters(paramLabel = "PROFILE", arity = "0..1", description = "Default: the current one.")
    @Nullable String name;

    public Logout(Surroundings surroundings) {
      this.surroundings = surroundings;
    }

    @Override
    public Integer call() throws IOException {
      Profiles saved = Profiles.read(surroundings.environment());
      String chosen = Objects.requireNonNullElse(name, saved.current());
      if (saved.find(chosen).isEmpty()) {
        surroundings.screen().say("no profile is in use");
      } else {
        saved.without(chosen).write(surroundings.environment());
        surroundings.screen().say("profile " + chosen + " is deleted");
      }
      return ExitCode.OK;
    }
  }
}
