package io.pika.cli.command.access;

import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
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
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "token", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
    "Manage REST API tokens.",
    "A viewer has read-only access. An operator also manages tables. An admin also manages nodes, tokens and accounts."})
public final class TokenCommands implements Runnable {
  /** What a token may do. */
  enum Role {
    VIEWER, OPERATOR, ADMIN
  }

  private static final List<Column> COLUMNS = List.of(Column.number("id", "id"), Column.of("name", "name"),
      Column.of("role", "role"), Column.of("created", "createdAt"), Column.of("expires", "expiresAt"));

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public TokenCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "create", mixinStandardHelpOptions = true, description = "Create a token. It is shown only once; the manager stores its hash.", footer = {
      "", "Examples:", "  (umask 077; ./pika token create ci --role operator > ci.token)",
      "  ./pika token create acme/ci --role operator     # for tenant acme only"})
  int create(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = "Name of the token, such as the program that uses it.") String name,
      @Option(names = "--tenant", paramLabel = "TENANT", description = "Restrict it to this tenant; the same as naming it TENANT/NAME.") @Nullable String tenant,
      @Option(names = "--role", paramLabel = "ROLE", required = true, description = "viewer, operator or admin.") Role role,
      @Option(names = "--days", paramLabel = "N", description = "Days until the token expires. Default: no expiry.") @Nullable Integer days)
      throws Exception {
    Screen screen = output.screen(surroundings);
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("name", tenant == null ? name : tenant + "/" + name);
    body.put("role", role.name().toLowerCase(Locale.ROOT));
    if (days != null) {
      body.put("days", days);
    }
    JsonNode made = manager.api(surroundings).post("/tokens", body);
    screen.done(made, made.path("token").asString());
    return ExitCode.OK;
  }

  @Command(name = "list", aliases = "ls", mixinStandardHelpOptions = true, description = "List token names and roles. Secrets are not shown.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode tokens = manager.api(surroundings).get("/tokens");
    output.screen(surroundings).list(tokens, COLUMNS, tokens.path("tokens"));
    return ExitCode.OK;
  }

  @Command(name = "revoke", mixinStandardHelpOptions = true, description = "Revoke a token.")
  int revoke(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "ID", description = "Token ID, from token list.") int id)
      throws Exception {
    output.screen(surroundings).done(manager.api(surroundings).delete("/tokens/" + id),
        "token " + id + " is revoked");
    return ExitCode.OK;
  }
}
