package io.pika.cli.command.backup;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.job.Jobs;
import io.pika.cli.command.job.WaitOptions;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import io.pika.manager.rest.body.JobBody;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "recover", mixinStandardHelpOptions = true, description = {
    "Recover the serverless tables of a lost cluster from the object store.",
    "Each table has what was uploaded, up to the time shown. The command can be repeated, and exits with 1 if a table was not recovered."}, footer = {
        "", "Examples:", "  ./pika up --serverless --object-store s3://bucket/pika",
        "  ./pika recover --list", "  ./pika recover",
        "  ./pika recover shop --as shop-old"})
public final class RecoverCommand implements Callable<Integer> {
  private static final List<Column> COLUMNS = List.of(Column.of("name", "name"),
      Column.of("status", "status"),
      Column.computed("data up to", row -> row.path("reaches").asString("no data")),
      Column.number("keys", "keys"),
      Column.bytes("size", "bytes"), Column.of("recovered as", "table"), Column.of("prefix", "prefix"));
  private static final Set<String> FAILURES = Set.of("name-taken", "damaged", "failed");

  private final Surroundings surroundings;

  @Mixin private final ManagerOptions manager = new ManagerOptions();

  @Mixin private final OutputOptions output = new OutputOptions();

  @Mixin private final WaitOptions wait = new WaitOptions();

  @Parameters(paramLabel = "TABLE", arity = "0..*", description = "Name or prefix of a table in the object store. Default: all recoverable tables.") private List<String> tables = List
      .of();

  @Option(names = {"--list",
      "--dry-run"}, description = "Show the tables in the object store without recovering any.") private boolean list;

  @Option(names = "--as", paramLabel = "NAME", description = "Recover one table under another name.") private @Nullable String newName;

  @Option(names = "--delete", paramLabel = "PREFIX", description = "Permanently delete a lost cluster's table from the object store. Objects that other tables use stay.") private @Nullable String deletedPrefix;

  @Option(names = "--force", description = "With --delete: also if the table has not been recovered.") private boolean force;

  public RecoverCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ApiException {
    checkOptions();
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    if (deletedPrefix != null) {
      wait.finish(api, screen,
          api.order("DELETE",
              "/recovery?prefix=" + ManagerApi.part(deletedPrefix) + (force ? "&force=true" : ""), null),
          deletedPrefix + " is deleted");
      return ExitCode.OK;
    }
    JsonNode answer = list ? api.get("/recovery") : recover(api, screen);
    JsonNode found = answer.path("tables");
    screen.list(answer, COLUMNS, found);
    if (found.isEmpty()) {
      screen.hint(answer.path("objectStore").asString("the object store")
          + " has no serverless tables of another cluster;"
          + " for classic tables, see ./pika backup list");
    }
    found.valueStream().filter(table -> !table.path("error").asString("").isEmpty())
        .forEach(table -> screen
            .hint(TextTable.clean(table.path("name").asString("") + ": " + table.path("error").asString())));
    boolean failed = found.isEmpty()
        || found.valueStream().anyMatch(table -> FAILURES.contains(table.path("status").asString("")));
    return failed && !list ? ExitCode.FAILED : ExitCode.OK;
  }

  private void checkOptions() {
    CommandLine command = manager.command.commandLine();
    if (Stream.of(list, deletedPrefix != null, !tables.isEmpty()).filter(given -> given).count() > 1) {
      throw new ParameterException(command, "give only one of --list, --delete and table names");
    }
    if (newName != null && tables.size() != 1) {
      throw new ParameterException(command, "--as needs exactly one table");
    }
    if (force && deletedPrefix == null) {
      throw new ParameterException(command, "--force needs --delete");
    }
  }

  private JsonNode recover(ManagerApi api, Screen screen) throws ApiException, InterruptedException {
    Map<String, Object> body = new LinkedHashMap<>();
    if (!tables.isEmpty()) {
      body.put("tables", tables);
    }
    if (newName != null) {
      body.put("as", newName);
    }
    JsonNode answer = api.order("POST", "/recovery", body);
    for (JsonNode table : answer.path("tables")) {
      if (table.has("job") && wait.noWait) {
        JobBody job = Bodies.read(table.path("job"), JobBody.class);
        if (table.path("status").asString("").equals("recovered")
            && table.at("/job/status").asString("").equals("running")) {
          table.asObject().put("status", "recovering");
        }
        screen.hint("job " + job.id() + ": " + Jobs.title(job));
      } else if (table.has("job")) {
        await(api, screen, table.asObject());
      }
    }
    return answer;
  }

  /** Records the job's outcome in the table's entry. One failure does not hide the other tables. */
  private void await(ManagerApi api, Screen screen, ObjectNode table) throws InterruptedException {
    try {
      JsonNode job = wait.await(api, screen, table.path("job"));
      table.put("status", "recovered").put("table", job.path("table").asString("")).set("job", job);
      if (job.path("result").has("at")) {
        table.set("reaches", job.at("/result/at"));
      }
    } catch (ApiException failure) {
      table.put("status", "failed").put("error", failure.getMessage()).remove("table");
    }
  }
}
