package io.pika.cli.command.table;

import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.KeyLists;
import io.pika.cli.command.LimitOption;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.PasswordOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.job.WaitOptions;
import io.pika.cli.command.placement.KeyRangeCommands;
import io.pika.cli.command.placement.MoveOptions;
import io.pika.cli.serverless.HistoryOutput;
import io.pika.cli.serverless.ServerlessOutput;
import io.pika.cli.serverless.ServerlessTable;
import io.pika.cli.show.Column;
import io.pika.cli.show.OutputForm;
import io.pika.cli.show.Screen;
import io.pika.cli.tenant.TableLimitOptions;
import io.pika.cli.tenant.TenantOutput;
import io.pika.manager.rest.body.TableBody;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "table", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
    "Create and manage tables.",
    "A table is a separate keyspace with its own password. Clients choose one with AUTH and SELECT."})
public final class TableCommands implements Runnable {
  private static final List<Column> COLUMNS = List.of(Column.of("name", "name"), Column.number("id", "id"),
      Column.number("slots", "slots"), Column.number("replicas", "replicas"), Column.of("acks", "acks"),
      Column.of("state", "state"), Column.of("blocked", "blocked"), Column.of("password", "password"),
      Column.computed("nodes", TableBody.class, TableCommands::leaders), Column.of("created", "createdAt"),
      Column.computed("serverless", TableBody.class, TableBody::serverlessState));
  static final String NAME_HELP = "Name of the table, such as shop or acme/shop.";
  static final String CROSS_SLOT_HELP = "Policy for commands with keys in different slots: atomic, like a single Redis; refuse, like Redis Cluster;"
      + " or serve, slot by slot and not atomically. New tables are atomic (refuse until an upgrade is finalized).";

  private static final String ACKS_HELP = "Followers that must acknowledge a write before the reply: a number, or majority (of all replicas,"
      + " counting the leader). Default: 0.";

  static final String SUSPEND_AFTER_HELP = "Idle time before a serverless table is suspended: a duration"
      + " such as 30s, 5m or 2h, or never.";
  static final String RETENTION_HELP = "How far back a serverless table can be branched: a duration such as 90m or 7d, or 0.";
  private static final String TIMEOUT_HELP = "Maximum time to wait. Default: ${DEFAULT-VALUE}.";

  /** As the API writes them. */
  enum CrossSlotChoice {
    atomic, refuse, serve
  }

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public TableCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "create", mixinStandardHelpOptions = true, description = "Create a table.", footer = {"",
      "Examples:", "  ./pika table create shop --slots 64 --password-prompt",
      "  ./pika table create shop --replicas 3 --acks majority",
      "  ./pika table create shop --log raft --replicas 3",
      "  ./pika table create shop --serverless --suspend-after 30s --password-prompt",
      "  ./pika table create acme/shop --serverless",
      "  printf %%s \"$SECRET\" | ./pika table create shop --password-stdin", "",
      "Choose more slots than the number of nodes you expect. A table without a password accepts only clients on"
          + " the node's machine, unless it is a tenant's: then it takes the tenant's password."})
  int create(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Mixin PasswordOptions password,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Option(names = "--slots", paramLabel = "N", description = "Number of partitions: a power of two, 1 to 16384. Default: 64. With --serverless: 1 to 1024, default 1.") Integer slots,
      @Mixin KeyRangeCommands.Partitioning partitioning,
      @Option(names = "--serverless", description = "Keep the data in the WAL service and the object store, and use a compute node only while the table is in use.") boolean serverless,
      @Option(names = "--suspend-after", paramLabel = "DURATION", description = SUSPEND_AFTER_HELP
          + " Default: 5m.") String suspendAfter,
      @Option(names = "--retention", paramLabel = "DURATION", description = RETENTION_HELP
          + " Default: 24h.") String retention,
      @Option(names = "--cross-slot", paramLabel = "WHAT", description = CROSS_SLOT_HELP) CrossSlotChoice crossSlot,
      @Option(names = "--log", paramLabel = "KIND", description = "How replicas agree: binlog, or raft, which fails over without the manager and has 3 (its default) or 5 replicas. Default: binlog.") String log,
      @Option(names = "--replicas", paramLabel = "N", description = "Replicas per slot, including the leader, each on a different node. Default: 1.") Integer replicas,
      @Option(names = "--acks", paramLabel = "N", description = ACKS_HELP) String acks,
      @Option(names = "--dry-run", description = "Show the slot placement without creating the table.") boolean dryRun)
      throws Exception {
    Screen screen = output.screen(surroundings);
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("name", name);
    partitioning.addTo(body);
    // Otherwise the manager chooses: a tenant's token gets a serverless table without asking for one.
    if (slots != null || serverless) {
      body.put("slots", Objects.requireNonNullElse(slots, 1));
    }
    if (serverless) {
      body.put("serverless", true);
    }
    if (!serverless && (suspendAfter != null || retention != null)) {
      throw new ParameterException(spec.subcommands().get("create"),
          (retention == null ? "--suspend-after" : "--retention") + " needs --serverless");
    }
    Optional.ofNullable(suspendAfter).ifPresent(given -> body.put("suspendAfter", given));
    Optional.ofNullable(retention).ifPresent(given -> body.put("retention", given));
    if (crossSlot != null) {
      body.put("crossSlot", crossSlot.name());
    }
    Optional.ofNullable(log).ifPresent(given -> body.put("log", given));
    Optional.ofNullable(replicas).ifPresent(given -> body.put("replicas", given));
    Optional.ofNullable(acks).ifPresent(given -> body.put("acks", given));
    Optional<String> secret = password.read(surroundings);
    secret.ifPresent(given -> body.put("password", given));
    ManagerApi api = manager.api(surroundings);
    if (dryRun) {
      return showPlan(screen, api.order("POST", "/tables?dry-run=true", body));
    }
    if (serverless) {
      ServerlessTable table = new ServerlessTable(api, name);
      wait.finish(api, screen, table.create(body), "serverless table " + name + " is ready");
      if (!wait.noWait && screen.form() != OutputForm.JSON) {
        screen.say(table.url());
      }
      return ExitCode.OK;
    }
    String login = name.contains("/")
        ? "AUTH " + name + " with " + (secret.isPresent() ? "its" : "the tenant's") + " password"
        : "SELECT " + name + (secret.isPresent() ? " after AUTH with its password" : "");
    wait.finish(api, screen, api.order("POST", "/tables", body), "table " + name + " is ready: " + login);
    return ExitCode.OK;
  }

  @Command(name = "branch", mixinStandardHelpOptions = true, description = {
      "Create a table from a serverless table's current or earlier data.",
      "No data is copied, and the two tables are independent afterwards. Without a password, the branch has that of its source."}, footer = {
          "", "Examples:", "  ./pika table branch shop staging",
          "  ./pika table branch shop rescued --at 10m",
          "  ./pika table branch shop audit --at 2026-01-02T10:00:00Z --password-prompt", "",
          "table show prints the restore window."})
  int branch(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Mixin PasswordOptions password,
      @Parameters(paramLabel = "SOURCE", description = "Name of the serverless table.") String source,
      @Parameters(paramLabel = "NEW", description = "Name of the branch.") String name,
      @Option(names = "--at", paramLabel = "TIME", description = "An ISO 8601 time (UTC if it has no zone), or an age such as 10m. Default: now.") String at,
      @Option(names = "--ttl", paramLabel = "DURATION", description = "Drop the branch after this time, such as 2h or 7d. Default: never.") String ttl)
      throws Exception {
    Screen screen = output.screen(surroundings);
    Map<String, Object> body = new LinkedHashMap<>(Map.of("name", name));
    if (at != null) {
      body.put("at", at);
    }
    Optional.ofNullable(ttl).ifPresent(given -> body.put("ttl", given));
    password.read(surroundings).ifPresent(given -> body.put("password", given));
    ManagerApi api = manager.api(surroundings);
    JsonNode accepted = api.order("POST", path(source) + "/branches", body);
    String qualified = accepted.path("table").asString(name); // a branch stays in its source's tenant
    wait.finish(api, screen, accepted,
        job -> "table " + qualified + " is ready: a branch of " + source + " as of "
            + job.resultOr("at", "now"));
    if (!wait.noWait && screen.form() != OutputForm.JSON) {
      screen.say(new ServerlessTable(api, qualified).url());
    }
    return ExitCode.OK;
  }

  @Command(name = "branches", mixinStandardHelpOptions = true, description = "Show the branch tree that a serverless table belongs to.")
  int branches(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    HistoryOutput.tree(output.screen(surroundings), manager.api(surroundings).get(path(name) + "/branches"));
    return ExitCode.OK;
  }

  @Command(name = "list", aliases = "ls", mixinStandardHelpOptions = true, description = "List all tables.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Option(names = "--tenant", paramLabel = "NAME", description = "Only the tables of this tenant.") @Nullable String tenant)
      throws Exception {
    JsonNode tables = manager.api(surroundings)
        .list("/tables" + (tenant == null ? "" : "?tenant=" + ManagerApi.part(tenant)), "tables");
    Screen screen = output.screen(surroundings);
    screen.list(tables,
        screen.form() == OutputForm.TABLE ? ServerlessOutput.blankReplication(COLUMNS) : COLUMNS,
        tables.path("tables"));
    return ExitCode.OK;
  }

  @Command(name = "show", mixinStandardHelpOptions = true, description = "Show a table's details and slot placement.")
  int show(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    ManagerApi api = manager.api(surroundings);
    JsonNode json = api.get(path(name));
    TableBody table = Bodies.read(json, TableBody.class);
    List<Column> fields = new ArrayList<>(List.of(Column.of("name", "name"), Column.of("id", "id"),
        Column.of("slots", "slots"), Column.of("replicas", "replicas"), Column.of("acks", "acks"),
        Column.of("state", "state"), Column.of("blocked", "blocked"),
        Column.of("password", "password"), Column.of("cross-slot", "crossSlot"),
        Column.of("created", "createdAt"), Column.computed("placed on", _ -> placement(table))));
    if (table.crossSlotPerSecond() > 0) {
      fields.add(Column.computed("transactions", _ -> crossSlotLoad(table)));
    }
    if (table.serverless() != null) {
      fields.addAll(ServerlessOutput.tableFields());
      json.asObject().set("restoreWindow", new ServerlessTable(api, name).restoreWindow());
      fields.add(HistoryOutput.WINDOW);
    }
    if (table.log().equals("raft")) {
      fields.add(Column.of("log", "log"));
    }
    if (table.keyRanges() != null) {
      fields.add(Column.of("key ranges", "keyRanges"));
    }
    if (table.lineage() != null) {
      fields.add(HistoryOutput.LINEAGE);
    }
    fields.addAll(TenantOutput.tableFields(table));
    if (table.eviction() != null && !table.eviction().equals("noeviction")) {
      fields.add(Column.of("eviction", "eviction"));
    }
    // Last, so that the other fields keep their columns in TSV output.
    if (table.serverless() != null) {
      fields.add(HistoryOutput.STORED);
    }
    if (TenantOutput.isTenantView(table)) {
      fields.removeIf(field -> field.title().equals("placed on") || field.cell().apply(json).isEmpty());
    }
    Screen screen = output.screen(surroundings);
    // Scripts read TSV output by position, so it keeps every field.
    boolean forReading = screen.form() == OutputForm.TABLE && table.serverless() != null;
    screen.card(json, forReading ? ServerlessOutput.withDurability(fields) : fields);
    return ExitCode.OK;
  }

  private static String crossSlotLoad(TableBody table) {
    return String.format(Locale.ROOT, "%.1f/s across slots, %.1f %% of commands",
        table.crossSlotPerSecond(), 100 * table.crossSlotShare());
  }

  @Command(name = "limits", mixinStandardHelpOptions = true, description = {
      "Show or change a table's limits.",
      "Omitted options stay unchanged, and 0 removes a limit. The limits of its tenant also apply."}, footer = {
          "", "Example:",
          "  ./pika table limits acme/shop --rate 500 --storage 1gb"})
  int limits(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin TableLimitOptions limits,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    ManagerApi api = manager.api(surroundings);
    Map<String, Long> changes = limits.fields();
    output.screen(surroundings).card(
        changes.isEmpty() ? api.get(path(name)) : api.order("PUT", path(name) + "/limits", changes),
        TenantOutput.TABLE_LIMITS);
    return ExitCode.OK;
  }

  @Command(name = "suspend", mixinStandardHelpOptions = true, description = {
      "Suspend a serverless table and release its compute node.",
      "Clients stay connected, and their next data command wakes the table. To keep them out, use table block."})
  int suspend(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "60", description = TIMEOUT_HELP) int timeoutSeconds)
      throws Exception {
    Screen screen = output.screen(surroundings);
    JsonNode table = new ServerlessTable(manager.api(surroundings), name)
        .suspend(Duration.ofSeconds(timeoutSeconds));
    screen.done(table, "table " + name + (ServerlessTable.serverless(table).state().equals("suspended")
        ? " is suspended"
        : " was suspended, and a client woke it again"));
    return ExitCode.OK;
  }

  @Command(name = "wake", mixinStandardHelpOptions = true, description = {
      "Wake a serverless table and wait until it is active.", "A client's first data command does the same."})
  int wake(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "60", description = TIMEOUT_HELP) int timeoutSeconds)
      throws Exception {
    Screen screen = output.screen(surroundings);
    screen.done(new ServerlessTable(manager.api(surroundings), name).wake(Duration.ofSeconds(timeoutSeconds)),
        "table " + name + " is active");
    return ExitCode.OK;
  }

  @Command(name = "hot-keys", mixinStandardHelpOptions = true, description = {
      "Show a table's most accessed keys.",
      "Rates are estimated by sampling 1 command in 64."})
  int hotKeys(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin LimitOption limit,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    return KeyLists.hot(manager.api(surroundings), output.screen(surroundings),
        path(name) + "/hot-keys" + limit.query());
  }

  @Command(name = "big-keys", mixinStandardHelpOptions = true, description = {
      "Show a table's largest keys (at least 64 KB or 1,000 elements).",
      "Does not scan the table. Collection sizes are estimated from a sample of elements."})
  int bigKeys(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin LimitOption limit,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    return KeyLists.big(manager.api(surroundings), output.screen(surroundings),
        path(name) + "/big-keys" + limit.query());
  }

  @Command(name = "slow-log", mixinStandardHelpOptions = true, description = "Show a table's recent slow commands, newest first.")
  int slowLog(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin LimitOption limit,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    return KeyLists.slow(manager.api(surroundings), output.screen(surroundings),
        path(name) + "/slow-log" + limit.query());
  }

  @Command(name = "rename", mixinStandardHelpOptions = true, description = "Rename a table. Existing connections stay open.")
  int rename(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Parameters(paramLabel = "NEW", description = "New name of the table.") String newName)
      throws Exception {
    ManagerApi api = manager.api(surroundings);
    wait.finish(api, output.screen(surroundings),
        api.order("POST", path(name) + "/rename", Map.of("name", newName)),
        "table " + name + " is renamed to " + newName);
    return ExitCode.OK;
  }

  @Command(name = "password", mixinStandardHelpOptions = true, description = "Set or remove a table's password. Prompts for it by default.", footer = {
      "",
      "Connections that logged in with the old password get NOAUTH, and must log in with the new one."})
  int password(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Mixin PasswordOptions password,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Option(names = "--none", description = "Remove the password. Only clients on the node's machine can then connect.") boolean none)
      throws Exception {
    ManagerApi api = manager.api(surroundings);
    Optional<String> given = password.read(surroundings);
    if (none && given.isPresent()) {
      throw new ParameterException(spec.commandLine(), "--none takes no password");
    }
    JsonNode answer = none
        ? api.order("DELETE", path(name) + "/password", null)
        : api.order("PUT", path(name) + "/password",
            Map.of("password", given.isPresent() ? given.get() : password.prompt(surroundings)));
    wait.finish(api, output.screen(surroundings), answer,
        "table " + name + (none ? " has no password" : " has a new password"));
    return ExitCode.OK;
  }

  static int showPlan(Screen screen, JsonNode plan) {
    screen.list(plan, MoveOptions.NODES, plan.path("nodes"));
    plan.path("notes").forEach(note -> screen.hint(note.asString()));
    return ExitCode.OK;
  }

  @Command(name = "double", mixinStandardHelpOptions = true, description = "Double a table's slot count while it stays online.", footer = {
      "", "Examples:", "  ./pika table double shop --dry-run",
      "  ./pika table double shop", "",
      "Each slot splits into two on the same nodes; run ./pika rebalance to spread them. Part of the data is"
          + " stored twice during the split. The job can be paused, resumed or cancelled; completed splits are kept."})
  int doubleSlots(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Option(names = "--dry-run", description = "Show the plan without splitting any slot.") boolean dryRun)
      throws Exception {
    ManagerApi api = manager.api(surroundings);
    String path = path(name) + "/double";
    if (!dryRun) {
      return order(api, output, wait, path, "table " + name + " has twice as many slots");
    }
    output.screen(surroundings).card(api.order("POST", path + "?dry-run=true", null),
        List.of(Column.of("table", "table"), Column.number("slots", "slots"),
            Column.number("slots after", "slotsAfter"), Column.number("keys", "keys"),
            Column.bytes("data", "bytes")));
    return ExitCode.OK;
  }

  @Command(name = "cross-slot", mixinStandardHelpOptions = true, description = "Set the policy for commands, transactions and scripts whose keys are in different slots.")
  int crossSlot(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Parameters(paramLabel = "WHAT", description = CROSS_SLOT_HELP) CrossSlotChoice crossSlot)
      throws Exception {
    ManagerApi api = manager.api(surroundings);
    wait.finish(api, output.screen(surroundings),
        api.order("PUT", path(name) + "/cross-slot", Map.of("crossSlot", crossSlot.name())),
        "table " + name + (crossSlot == CrossSlotChoice.refuse ? " refuses" : " serves")
            + " commands over several slots" + (crossSlot == CrossSlotChoice.atomic ? " atomically" : ""));
    return ExitCode.OK;
  }

  @Command(name = "block", mixinStandardHelpOptions = true, description = "Reject all clients of a table. Its data is kept.")
  int block(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    return order(manager.api(surroundings), output, wait, path(name) + "/block",
        "table " + name + " is blocked");
  }

  @Command(name = "unblock", mixinStandardHelpOptions = true, description = "Accept clients of a blocked table again.")
  int unblock(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name) throws Exception {
    return order(manager.api(surroundings), output, wait, path(name) + "/unblock",
        "table " + name + " is unblocked");
  }

  @Command(name = "verify", mixinStandardHelpOptions = true, description = {
      "Compare each replica's data with its leader's while the table stays online.",
      "Exits with 1 if replicas differ or the comparison times out."})
  int verify(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "600", description = "Maximum time to wait. Default: ${DEFAULT-VALUE}.") int timeoutSeconds)
      throws Exception {
    return new Verification(manager.api(surroundings), output.screen(surroundings), name)
        .run(Duration.ofSeconds(timeoutSeconds));
  }

  private int order(ManagerApi api, OutputOptions output, WaitOptions wait, String path, String done)
      throws Exception {
    wait.finish(api, output.screen(surroundings), api.order("POST", path, null), done);
    return ExitCode.OK;
  }

  @Command(name = "drop", mixinStandardHelpOptions = true, description = "Delete a table and all its data permanently. Asks for confirmation.")
  int drop(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "NAME", description = NAME_HELP) String name,
      @Option(names = {"-y", "--yes"}, description = "Skip the confirmation prompt.") boolean yes)
      throws Exception {
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    api.get(path(name)); // so that nobody is asked about a table that is not there
    if (!yes && !surroundings.confirms("This deletes table " + name + " with all its data.", name)) {
      screen.hint("nothing was deleted");
      return ExitCode.FAILED;
    }
    wait.finish(api, screen, api.order("DELETE", path(name), null), "table " + name + " is dropped");
    return ExitCode.OK;
  }

  private static String path(String name) {
    return "/tables/" + ManagerApi.part(name);
  }

  private static String leaders(TableBody table) {
    return table.leaders().stream().map(each -> String.valueOf(each.node())).collect(Collectors.joining(","));
  }

  private static String followers(TableBody.Range range) {
    String others = range.replicas().stream().filter(replica -> replica != range.leader())
        .map(String::valueOf).collect(Collectors.joining(", "));
    return others.isEmpty() ? "" : " (also " + others + ")";
  }

  private static String placement(TableBody table) {
    if (table.serverlessState().equals("suspended")) {
      return "no node";
    }
    return table.ranges().stream()
        .map(range -> "slots " + range.from() + "-" + range.to() + " on "
            + ServerlessOutput.nodeName(table, range.leader()) + followers(range))
        .reduce((all, next) -> all + "; " + next).orElse("no node yet");
  }
}
