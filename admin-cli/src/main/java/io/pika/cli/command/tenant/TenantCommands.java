package io.pika.cli.command.tenant;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.PasswordOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import io.pika.cli.tenant.SelfServiceOptions;
import io.pika.cli.tenant.TenantLimitOptions;
import io.pika.cli.tenant.TenantOutput;
import io.pika.core.bytes.Bytes;
import io.pika.core.model.LoginToken;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "tenant", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
    "Create and manage tenants.",
    "A tenant owns tables, tokens and accounts, all named TENANT/NAME. It has its own limits, usage and encryption keys."})
public final class TenantCommands implements Runnable {
  private static final String NAME_HELP = "Name of the tenant.";
  private static final String GENERATE_HELP = "Generate a strong password and print it once. Logins with it need no slow hash.";
  private static final String COMPUTE_LABEL = "shared|dedicated|auto";
  private static final String COMPUTE_HELP = "Run on a process with other tenants, on its own process, or on its own while it is busy.";
  private static final String DATABASES_LABEL = "shared|separate";
  private static final String DATABASES_HELP = "Whether databases 0 to 15 are one server, with the same channels, scripts, functions, settings and users.";
  private static final int ACCOUNT_PASSWORD_BITS = 128;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public TenantCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "create", mixinStandardHelpOptions = true, description = {"Create a tenant.",
      "Clients log in with its name and password. Its databases 0 to 15 are serverless tables, created on first use."}, footer = {
          "", "Examples:",
          "  ./pika tenant create acme --generate-password",
          "  ./pika tenant create acme --password-prompt --rate 1000 --storage 10gb"})
  int create(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin PasswordOptions password,
      @Option(names = "--generate-password", description = GENERATE_HELP) boolean generate,
      @Mixin TenantLimitOptions limits,
      @Option(names = "--compute", paramLabel = COMPUTE_LABEL, description = COMPUTE_HELP
          + " Default: that of the tenant default.") @Nullable String compute,
      @Option(names = "--databases", paramLabel = DATABASES_LABEL, description = DATABASES_HELP
          + " Default: shared.") @Nullable String databases,
      @Option(names = "--account", paramLabel = "NAME", description = "Also create this admin account for the console, and print its generated password once.") @Nullable String account,
      @Parameters(paramLabel = "NAME", description = "Name of the tenant: lower-case letters, digits and hyphens.") String name)
      throws Exception {
    Screen screen = output.screen(surroundings);
    Map<String, Object> body = limits.body();
    body.put("name", name);
    Optional.ofNullable(databases).ifPresent(given -> body.put("databases", given));
    if (compute != null) {
      body.put("compute", compute);
    }
    if (generate) {
      password.refuseBeside("--generate-password");
      body.put("generatePassword", true);
    }
    password.read(surroundings).ifPresent(given -> body.put("password", given));
    ManagerApi api = manager.api(surroundings);
    JsonNode tenant = api.post("/tenants", body);
    try {
      if (account != null) {
        createAccount(api, name + "/" + account, tenant.asObject());
      }
    } finally {
      // The tenant exists, and its password cannot be shown later.
      showCreated(screen, name, tenant, body.containsKey("password"));
    }
    return ExitCode.OK;
  }

  private static void createAccount(ManagerApi api, String account, ObjectNode tenant)
      throws ApiException, InterruptedException {
    String password = new BigInteger(ACCOUNT_PASSWORD_BITS, new SecureRandom()).toString(Character.MAX_RADIX);
    api.order("PUT", "/accounts/" + ManagerApi.part(account), Map.of("role", "admin", "password", password));
    tenant.put("account", account).put("accountPassword", password);
  }

  private static void showCreated(Screen screen, String name, JsonNode tenant, boolean hasOwnPassword) {
    screen.done(tenant, "tenant " + name + " is ready");
    if (tenant.has("warning")) {
      screen.hint(tenant.path("warning").asString());
    }
    if (tenant.has("account") && screen.form() != OutputForm.JSON) {
      screen.say("console account: " + tenant.path("account").asString() + ", with password "
          + tenant.path("accountPassword").asString());
    }
    if (tenant.has("generatedPassword")) {
      showGenerated(screen, tenant);
    } else if (!hasOwnPassword) {
      screen.hint(
          "clients cannot log in as " + name + " until it has a password: ./pika tenant password " + name);
    } else if (screen.form() != OutputForm.JSON && tenant.has("url")) {
      screen.say(tenant.path("url").asString());
    }
  }

  /** The last line of standard output is the URL, if the cluster has one. */
  private static void showGenerated(Screen screen, JsonNode tenant) {
    if (screen.form() != OutputForm.JSON) {
      String generated = tenant.path("generatedPassword").asString("");
      screen.say("password: " + generated);
      if (tenant.has("url")) {
        screen.say(tenant.path("url").asString().replace(":PASSWORD@", ":" + generated + "@"));
      }
      screen.hint("save the password now; it is not shown again");
    }
  }

  @Command(name = "list", aliases = "ls", mixinStandardHelpOptions = true, description = "List tenants.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Option(names = "--prefix", paramLabel = "TEXT", description = "Only tenants whose name starts with this text.") @Nullable String prefix)
      throws Exception {
    JsonNode tenants = manager.api(surroundings)
        .list("/tenants" + (prefix == null ? "" : "?prefix=" + ManagerApi.part(prefix)), "tenants");
    output.screen(surroundings).list(tenants, TenantOutput.LIST, tenants.path("tenants"));
    return ExitCode.OK;
  }

  @Command(name = "show", mixinStandardHelpOptions = true, description = "Show a tenant's connection string, limits and allow list.")
  int show(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    output.screen(surroundings).card(manager.api(surroundings).get(path(name)), TenantOutput.DETAILS);
    return ExitCode.OK;
  }

  @Command(name = "set", mixinStandardHelpOptions = true, description = {
      "Change a tenant's limits, budget, compute class or allow list.",
      "Omitted options stay unchanged, and 0 removes a limit. A tenant's own token can change only the allow list, --databases, and --spend-limit up to --max-spend-limit."}, footer = {
          "", "Examples:",
          "  ./pika tenant set acme --rate 5000 --burst 20000",
          "  ./pika tenant set acme --monthly-units 50000000 --spend-limit 25",
          "  ./pika tenant set acme --compute dedicated",
          "  ./pika tenant set acme --allow 10.0.0.0/8,192.0.2.7"})
  int set(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin TenantLimitOptions limits,
      @Mixin SelfServiceOptions selfService,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Option(names = "--compute", paramLabel = COMPUTE_LABEL, description = COMPUTE_HELP
          + " For the tenant default: the class that new tenants and its new tables start with.") @Nullable String compute,
      @Option(names = "--databases", paramLabel = DATABASES_LABEL, description = DATABASES_HELP) @Nullable String databases,
      @Option(names = "--allow-any", description = "Remove the allow list.") boolean allowAny)
      throws Exception {
    Map<String, Object> body = limits.body();
    selfService.addTo(body);
    if (compute != null) {
      body.put("compute", compute);
    }
    Optional.ofNullable(databases).ifPresent(given -> body.put("databases", given));
    if (allowAny && body.put("allowList", List.of()) != null) {
      throw new ParameterException(output.command.commandLine(), "give either --allow or --allow-any");
    }
    if (body.isEmpty()) {
      throw new ParameterException(output.command.commandLine(),
          "nothing to set: give a limit, --compute, --databases, --allow or --allow-any");
    }
    output.screen(surroundings).card(manager.api(surroundings).order("PUT", path(name), body),
        TenantOutput.DETAILS);
    return ExitCode.OK;
  }

  @Command(name = "login-token", mixinStandardHelpOptions = true, description = {
      "Print a token that logs in without a user name, for clients that can send only a password.",
      "It contains the password, which it prompts for by default, and ends when that changes. The cluster is not asked."}, footer = {
          "", "Examples:", "  ./pika tenant login-token acme",
          "  ./pika tenant login-token acme/app --password-stdin"})
  int loginToken(@Mixin OutputOptions output, @Mixin PasswordOptions password,
      @Parameters(paramLabel = "USER", description = "The user name that it stands for, such as acme, acme/app or acme/shop.") String user)
      throws Exception {
    Optional<String> given = password.read(surroundings);
    String token = new LoginToken(user,
        Bytes.of(given.isPresent() ? given.get() : password.prompt(surroundings))).encode();
    output.screen(surroundings)
        .done(JsonMapper.shared().createObjectNode().put("user", user).put("token", token), token);
    return ExitCode.OK;
  }

  @Command(name = "password", mixinStandardHelpOptions = true, description = "Set, generate or remove a tenant's password. Prompts for it by default.")
  int password(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin PasswordOptions password,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Option(names = "--generate-password", description = GENERATE_HELP) boolean generate,
      @Option(names = "--none", description = "Remove the password. Clients then need a table's password or an ACL user.") boolean none)
      throws Exception {
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    if (generate) {
      password.refuseBeside("--generate-password");
    }
    Optional<String> given = password.read(surroundings);
    if (none && (generate || given.isPresent())) {
      throw new ParameterException(output.command.commandLine(), "--none takes no password");
    }
    JsonNode tenant = none
        ? api.order("DELETE", path(name) + "/password", null)
        : api.order("PUT", path(name) + "/password",
            generate
                ? Map.of("generatePassword", true)
                : Map.of("password", given.isPresent() ? given.get() : password.prompt(surroundings)));
    screen.done(tenant, "tenant " + name + (none ? " has no password" : " has a new password"));
    if (generate) {
      showGenerated(screen, tenant);
    }
    return ExitCode.OK;
  }

  @Command(name = "delete", aliases = {"rm",
      "drop"}, mixinStandardHelpOptions = true, description = "Permanently delete a tenant with its backups, tokens, accounts and encryption keys. Asks for confirmation.")
  int delete(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Option(names = "--force", description = "Also drop its tables. Without this option, it must have none.") boolean force,
      @Option(names = {"-y", "--yes"}, description = "Skip the confirmation prompt.") boolean yes,
      @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "60", description = "Maximum time to wait. The deletion continues after a timeout. Default: ${DEFAULT-VALUE}.") int timeoutSeconds)
      throws Exception {
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    JsonNode tenant = api.get(path(name));
    if (!yes
        && !surroundings.confirms("This deletes tenant " + name + " with all its data and backups.", name)) {
      screen.hint("nothing was deleted");
      return ExitCode.FAILED;
    }
    JsonNode answer = api.delete(path(name) + (force ? "?force=true" : ""));
    if (answer.path("state").asString("").equals("deleting")) {
      awaitDeletion(api, tenant, Duration.ofSeconds(timeoutSeconds));
    }
    screen.done(answer.asObject().put("state", "deleted"), "tenant " + name + " is deleted");
    return ExitCode.OK;
  }

  /** Polls by reading: another DELETE could hit a new tenant of the same name. */
  private void awaitDeletion(ManagerApi api, JsonNode tenant, Duration timeout)
      throws ApiException, InterruptedException {
    String name = tenant.path("name").asString();
    long deadline = System.nanoTime() + timeout.toNanos();
    try (Progress progress = new Progress(surroundings.screen())) {
      while (api.get("/tenants?limit=1&prefix=" + ManagerApi.part(name)).at("/tenants/0/id")
          .equals(tenant.path("id"))) {
        if (System.nanoTime() - deadline >= 0) {
          throw new ApiException(ApiException.Kind.FAILED,
              "tenant " + name + " is still being deleted; see ./pika job list");
        }
        progress.waiting("deleting tenant " + name);
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  @Command(name = "keys", mixinStandardHelpOptions = true, description = "List a tenant's encryption keys, oldest first. Key material is never shown.")
  int keys(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    JsonNode keyring = manager.api(surroundings).get(path(name) + "/keys");
    output.screen(surroundings).list(keyring, TenantOutput.KEYS, keyring.path("keys"));
    return ExitCode.OK;
  }

  @Command(name = "rotate-key", mixinStandardHelpOptions = true, description = "Encrypt a tenant's new data with a new key. Earlier keys remain for existing data.")
  int rotateKey(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    Screen screen = output.screen(surroundings);
    JsonNode keyring = manager.api(surroundings).post(path(name) + "/keys", Map.of());
    screen.list(keyring, TenantOutput.KEYS, keyring.path("keys"));
    return ExitCode.OK;
  }

  private static String path(String name) {
    return "/tenants/" + ManagerApi.part(name);
  }
}
