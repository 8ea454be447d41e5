package io.pika.cli.command.backup;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.PasswordOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.job.WaitOptions;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.body.JobBody;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "backup", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
    "Back up tables to the object store, and restore them.",
    "A backup has a table's data, settings, users and functions. Every cluster that uses the same object store can restore it."})
public final class BackupCommands implements Runnable {
  private static final String SOURCE = "Backup ID, or a table's name for its newest backup.";
  private static final List<Column> COLUMNS = List.of(Column.of("id", "id"), Column.of("table", "table"),
      Column.of("trigger", "trigger"),
      Column.number("keys", "keys"), Column.bytes("size", "bytes"), Column.bytes("copied", "copiedBytes"),
      Column.of("taken", "finishedAt"),
      Column.of("archived until", "archivedUntil"));
  private static final List<Column> POLICY = List.of(
      Column.computed("every", policy -> policy.path("every").asString("never")),
      Column.of("keep", "keep"), Column.of("archive", "archive"), Column.of("last backup", "lastBackupAt"),
      Column.of("next backup", "nextBackupAt"), Column.of("archived until", "archivedUntil"),
      Column.of("error", "error"));

  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  /** These jobs take longer with the table's size, so the commands wait for a day by default. */
  public static final class LongTimeout implements IDefaultValueProvider {
    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
      return argument instanceof OptionSpec option && option.longestName().equals("--timeout")
          ? "86400"
          : null;
    }
  }

  /** How a restored table differs from the backup's. */
  static final class Target {
    @Option(names = "--at", paramLabel = "TIME", description = "Restore to a time that an archive covers: ISO 8601, or an age such as 10m.")
    @Nullable String at;

    @Option(names = "--serverless", description = "Create a serverless table.") boolean serverless;

    @Option(names = "--classic", description = "Create a classic table.") boolean classic;

    @Option(names = "--replicas", paramLabel = "N", description = "Replicas of each slot of a classic table.")
    @Nullable Integer replicas;

    @Option(names = "--acks", paramLabel = "N|majority", description = "Followers that must have a write before it is acknowledged.")
    @Nullable String acks;

    @Option(names = "--log", paramLabel = "KIND", description = "Log of a classic table: binlog or raft.")
    @Nullable String log;

    Map<String, Object> fields() {
      Map<String, Object> fields = new LinkedHashMap<>();
      Optional.ofNullable(at).ifPresent(value -> fields.put("at", value));
      Optional.ofNullable(replicas).ifPresent(value -> fields.put("replicas", value));
      Optional.ofNullable(acks).ifPresent(value -> fields.put("acks", value));
      Optional.ofNullable(log).ifPresent(value -> fields.put("log", value));
      if (serverless || classic) {
        fields.put("serverless", serverless);
      }
      return fields;
    }
  }

  public BackupCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "create", defaultValueProvider = LongTimeout.class, mixinStandardHelpOptions = true, description = "Back up a table while it serves clients. The backup stays until you delete it.")
  int create(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "TABLE", description = "Table name or ID.") String table) throws Exception {
    ManagerApi api = manager.api(surroundings);
    wait.finish(api, output.screen(surroundings),
        api.order("POST", "/tables/" + ManagerApi.part(table) + "/backups", null),
        job -> title(job) + " of table " + table + " is complete: " + keys(job) + ", "
            + Cells.bytes(Long.parseLong(job.resultOr("bytes", "0"))));
    return ExitCode.OK;
  }

  @Command(name = "list", aliases = "ls", mixinStandardHelpOptions = true, description = "List the backups in the object store, newest first.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "TABLE", arity = "0..1", description = "Only the backups of this table.") @Nullable String table)
      throws Exception {
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    String path = "/backups?limit=1000" + (table == null ? "" : "&table=" + ManagerApi.part(table));
    ObjectNode listing = (ObjectNode) api.get(path);
    for (JsonNode next = listing.remove("next"); next != null;) {
      JsonNode page = api.get(path + "&after=" + ManagerApi.part(next.asString()));
      page.path("backups").forEach(listing.withArrayProperty("backups")::add);
      next = page.get("next");
    }
    screen.list(listing, COLUMNS, listing.path("backups"));
    if (!listing.path("problems").isEmpty()) {
      throw new ApiException(ApiException.Kind.FAILED,
          listing.path("problems").valueStream().map(JsonNode::asString).collect(Collectors.joining("; ")));
    }
    return ExitCode.OK;
  }

  @Command(name = "show", mixinStandardHelpOptions = true, description = "Show one backup.")
  int show(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "BACKUP", description = SOURCE) String backup) throws Exception {
    Stream<Column> details = Stream.of(Column.bytes("archive size", "archivedBytes"),
        Column.of("serverless", "serverless"), Column.of("slots", "slots"),
        Column.of("cluster", "clusterId"), Column.of("series", "series"));
    output.screen(surroundings).card(manager.api(surroundings).get(path(backup)),
        Stream.concat(COLUMNS.stream(), details).toList());
    return ExitCode.OK;
  }

  @Command(name = "verify", defaultValueProvider = LongTimeout.class, mixinStandardHelpOptions = true, description = "Download a backup and its archive, and check every checksum.")
  int verify(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "BACKUP", description = SOURCE) String backup) throws Exception {
    ManagerApi api = manager.api(surroundings);
    wait.finish(api, output.screen(surroundings), api.order("POST", path(backup) + "/verify", null),
        job -> title(job) + " is intact");
    return ExitCode.OK;
  }

  @Command(name = "restore", defaultValueProvider = LongTimeout.class, mixinStandardHelpOptions = true, description = {
      "Create a table from a backup.",
      "It gets the backup's kind, settings and password unless options change them, and serves only when it is complete."}, footer = {
          "", "Examples:", "  ./pika backup restore shop shop-copy",
          "  ./pika backup restore shop shop-earlier --at 10m --serverless"})
  int restore(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Mixin Target target, @Mixin PasswordOptions password,
      @Parameters(index = "0", paramLabel = "BACKUP", description = SOURCE) String backup,
      @Parameters(index = "1", paramLabel = "NEW", description = "Name of the new table.") String name)
      throws Exception {
    if (target.serverless && target.classic) {
      throw new ParameterException(output.command.commandLine(), "give either --serverless or --classic");
    }
    Map<String, Object> body = target.fields();
    body.put("name", name);
    password.read(surroundings).ifPresent(secret -> body.put("password", secret));
    ManagerApi api = manager.api(surroundings);
    wait.finish(api, output.screen(surroundings), api.order("POST", path(backup) + "/restore", body),
        job -> "table " + Objects.requireNonNullElse(job.table(), name) + " is restored from " + title(job)
            + ": " + keys(job) + " as of " + job.resultOr("at", ""));
    return ExitCode.OK;
  }

  @Command(name = "delete", defaultValueProvider = LongTimeout.class, mixinStandardHelpOptions = true, description = "Delete a backup and its archive. Tables restored from it are not affected.")
  int delete(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin WaitOptions wait,
      @Parameters(paramLabel = "ID", description = "Backup ID, from backup list.") String id)
      throws Exception {
    ManagerApi api = manager.api(surroundings);
    wait.finish(api, output.screen(surroundings), api.order("DELETE", path(id), null),
        job -> title(job) + " is deleted");
    return ExitCode.OK;
  }

  @Command(name = "schedule", mixinStandardHelpOptions = true, description = "Show or change a table's backup schedule, retention and archiving.", footer = {
      "", "Example:", "  ./pika backup schedule shop --every 24h --keep 7 --archive"})
  int schedule(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "TABLE", description = "Table name or ID.") String table,
      @Option(names = "--every", paramLabel = "DURATION", description = "Time between backups, such as 6h, or never.") @Nullable String every,
      @Option(names = "--keep", paramLabel = "N", description = "Automatic backups to keep per trigger; initially 7.") @Nullable Integer keep,
      @Option(names = "--archive", negatable = true, description = "Upload a classic table's writes continuously, for restore --at.") @Nullable Boolean archive,
      @Option(names = "--off", description = "Stop the schedule and archiving. Existing backups stay.") boolean off)
      throws Exception {
    if (off && (every != null || keep != null || archive != null)) {
      throw new ParameterException(output.command.commandLine(),
          "--off cannot be combined with --every, --keep or --archive");
    }
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    String path = "/tables/" + ManagerApi.part(table) + "/backup-policy";
    JsonNode policy = off ? api.delete(path) : api.get(path);
    if (every != null || keep != null || archive != null) {
      policy = api.order("PUT", path,
          Map.of("every", Objects.requireNonNullElse(every, policy.path("every").asString("never")),
              "keep", Objects.requireNonNullElse(keep, policy.path("keep").asInt()),
              "archive", Objects.requireNonNullElse(archive, policy.path("archive").asBoolean())));
    }
    screen.card(policy, POLICY);
    return ExitCode.OK;
  }

  private static String path(String backup) {
    return "/backups/" + ManagerApi.part(backup);
  }

  private static String title(JobBody job) {
    return "backup " + job.resultOr("backup", "");
  }

  private static String keys(JobBody job) {
    return Cells.count(Long.parseLong(job.resultOr("keys", "0")), "keys");
  }
}
