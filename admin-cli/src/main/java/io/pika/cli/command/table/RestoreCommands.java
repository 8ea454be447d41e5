package io.pika.cli.command.table;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.backup.BackupCommands;
import io.pika.cli.command.job.WaitOptions;
import io.pika.manager.rest.body.JobBody;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The commands that replace a table's data while its name, number, logins and connections stay. */
public final class RestoreCommands {
  private static final String AT_HELP = "An ISO 8601 time (UTC if it has no zone), or an age such as 10m.";

  private RestoreCommands() {}

  /** What becomes of the state that is replaced. */
  static final class Kept {
    @Option(names = "--keep-as", paramLabel = "NAME", description = "Name of the branch that keeps the replaced state. Default: NAME-before-TIME.")
    @Nullable String name;
    @Option(names = "--ttl", paramLabel = "DURATION", description = "Drop that branch after this time, or never. Default: when the table expires, if it is a branch with a TTL.")
    @Nullable String ttl;

    @Option(names = "--discard", description = "Drop the replaced state instead of keeping it. This cannot be undone.") boolean discard;

    Map<String, Object> body(@Nullable String at) {
      Map<String, Object> body = new LinkedHashMap<>();
      Optional.ofNullable(at).ifPresent(given -> body.put("at", given));
      Optional.ofNullable(name).ifPresent(given -> body.put("keepAs", given));
      Optional.ofNullable(ttl).ifPresent(given -> body.put("ttl", given));
      if (discard) {
        body.put("discard", true);
      }
      return body;
    }
  }

  /** The options and the output of both commands. */
  abstract static class InPlace implements Callable<Integer> {
    final Surroundings surroundings;
    @Mixin ManagerOptions manager = new ManagerOptions();
    @Mixin OutputOptions output = new OutputOptions();
    @Mixin WaitOptions wait = new WaitOptions();
    @Mixin Kept kept = new Kept();
    @Parameters(paramLabel = "NAME", description = "Name of the serverless table, such as acme/db3.") String table = "";

    InPlace(Surroundings surroundings) {
      this.surroundings = surroundings;
    }

    int run(String route, Map<String, Object> body) throws Exception {
      ManagerApi api = manager.api(surroundings);
      wait.finish(api, output.screen(surroundings), api.order("POST", route, body),
          this::summary);
      return ExitCode.OK;
    }

    private String summary(JobBody job) {
      String restored = "table " + table + " is restored as of " + job.resultOr("at", "now");
      if (Boolean.parseBoolean(job.resultOr("discarded", ""))) {
        return restored + "; its old data is discarded";
      }
      String dropped = job.resultOr("dropped", "");
      return (dropped.isEmpty()
          ? ""
          : "the older state " + dropped + " is discarded to stay within the table quota\n")
          + restored
          + "; to undo that: ./pika table restore " + table + " --from " + job.table();
    }

    String path() {
      return "/tables/" + ManagerApi.part(table);
    }
  }

  @Command(name = "restore", defaultValueProvider = BackupCommands.LongTimeout.class, mixinStandardHelpOptions = true, description = {
      "Replace a serverless table's data by that of an earlier time, a backup or another table.",
      "Its name, number, logins, settings and open connections stay. The replaced state is kept as a branch."}, footer = {
          "", "Examples:", "  ./pika table restore acme/db3 --at 10m",
          "  ./pika table restore acme/db3 --from acme/staging --ttl 7d",
          "  ./pika table restore acme/db3 --backup acme/db3"})
  public static final class Restore extends InPlace {
    @Option(names = "--at", paramLabel = "TIME", description = AT_HELP
        + " Default with another source: its latest state.") private @Nullable String at;
    @Option(names = "--from", paramLabel = "TABLE", description = "Take the data of this serverless table of the same tenant.") private @Nullable String from;
    @Option(names = "--backup", paramLabel = "BACKUP", description = "Take the data of a backup: its ID, or a table's name for its newest one.") private @Nullable String backup;

    public Restore(Surroundings surroundings) {
      super(surroundings);
    }

    @Override
    public Integer call() throws Exception {
      if ((from != null && backup != null) || (at == null && from == null && backup == null)) {
        throw new ParameterException(output.command.commandLine(),
            "give --at, or one of --from and --backup");
      }
      Map<String, Object> body = kept.body(at);
      if (backup != null) {
        body.put("replace", table);
        return run("/backups/" + ManagerApi.part(backup) + "/restore", body);
      }
      Optional.ofNullable(from).ifPresent(given -> body.put("from", given));
      return run(path() + "/restore", body);
    }
  }

  @Command(name = "reset", mixinStandardHelpOptions = true, description = {
      "Replace a branch's data by that of its parent.",
      "Its name, number, logins, settings and open connections stay. The replaced state is kept as a branch."}, footer = {
          "", "Examples:", "  ./pika table reset acme/staging --ttl 1h",
          "  ./pika table reset acme/staging --discard"})
  public static final class Reset extends InPlace {
    @Option(names = "--at", paramLabel = "TIME", description = AT_HELP
        + " Default: now.") private @Nullable String at;

    public Reset(Surroundings surroundings) {
      super(surroundings);
    }

    @Override
    public Integer call() throws Exception {
      return run(path() + "/reset", kept.body(at));
    }
  }
}
