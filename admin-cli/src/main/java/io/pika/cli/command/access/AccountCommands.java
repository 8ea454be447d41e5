package io.pika.cli.command.access;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.PasswordOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "account", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
    "Manage console accounts.",
    "A viewer has read-only access. An operator also manages tables. An admin also manages nodes, tokens and accounts.",
    "For programs, see ./pika token. For Redis clients, see ./pika user."})
public final class AccountCommands implements Runnable {
  private static final String NAME_HELP = "Name of the account; TENANT/NAME for a tenant's.";
  private static final List<Column> COLUMNS = List.of(Column.of("name", "name"), Column.of("role", "role"),
      Column.of("created", "createdAt"), Column.of("changed", "changedAt"));

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public AccountCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "list", aliases = "ls", mixinStandardHelpOptions = true, description = "List accounts.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode accounts = manager.api(surroundings).get("/accounts");
    output.screen(surroundings).list(accounts, COLUMNS, accounts.path("accounts"));
    return ExitCode.OK;
  }

  @Command(name = "set", mixinStandardHelpOptions = true, description = {
      "Create an account, or change its role or password.",
      "Changing the password ends the account's sessions."}, footer = {
          "", "Example:", "  ./pika account set oncall --role operator --password-prompt"})
  int set(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin PasswordOptions passwords,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String account,
      @Option(names = "--tenant", paramLabel = "TENANT", description = "Restrict it to this tenant; the same as naming it TENANT/NAME.") @Nullable String tenant,
      @Option(names = "--role", paramLabel = "ROLE", description = "viewer, operator or admin. Default: unchanged.") TokenCommands.@Nullable Role role)
      throws Exception {
    String name = tenant == null ? account : tenant + "/" + account;
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("role", role == null ? roleNow(api, name) : role.name().toLowerCase(Locale.ROOT));
    passwords.read(surroundings).ifPresent(given -> body.put("password", given));
    if (role == null && body.size() == 1) {
      throw new ParameterException(spec.commandLine(), "give a role, a password, or both");
    }
    screen.done(api.order("PUT", path(name), body), "saved account " + name);
    return ExitCode.OK;
  }

  private static String roleNow(ManagerApi api, String name) throws Exception {
    return api.get(path(name)).path("role").asString();
  }

  @Command(name = "delete", aliases = "rm", mixinStandardHelpOptions = true, description = "Delete an account and end its sessions.")
  int delete(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    output.screen(surroundings).done(manager.api(surroundings).delete(path(name)),
        "account " + name + " is deleted");
    return ExitCode.OK;
  }

  @Command(name = "logout", mixinStandardHelpOptions = true, description = "End all sessions of an account.")
  int logOut(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    output.screen(surroundings).done(manager.api(surroundings).delete(path(name) + "/sessions"),
        "ended all sessions of account " + name);
    return ExitCode.OK;
  }

  private static String path(String name) {
    return "/accounts/" + ManagerApi.part(name);
  }
}
