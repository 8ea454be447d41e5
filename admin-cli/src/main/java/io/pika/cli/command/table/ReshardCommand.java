package io.pika.cli.command.table;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.backup.BackupCommands;
import io.pika.cli.command.job.WaitOptions;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.body.JobBody;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "reshard", defaultValueProvider = BackupCommands.LongTimeout.class, mixinStandardHelpOptions = true, description = {
    "Change a serverless table's slot count while it serves clients.",
    "It copies the table, verifies the copy and switches over. Requests wait during the switch, and connections stay open."}, footer = {
        "", "Examples:", "  ./pika table reshard acme/db0 --slots 8 --dry-run",
        "  ./pika table reshard acme/db0 --slots 8"})
public final class ReshardCommand implements Callable<Integer> {
  private final Surroundings surroundings;
  @Mixin private ManagerOptions manager = new ManagerOptions();
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private WaitOptions wait = new WaitOptions();
  @Parameters(paramLabel = "NAME", description = "Name of the serverless table, such as acme/db3.") private String table = "";
  @Option(names = "--slots", paramLabel = "N", required = true, description = "New slot count: a power of two up to 1024.") private int slots;
  @Option(names = "--dry-run", description = "Only say what would change for clients.") private boolean dryRun;
  @Option(names = "--no-verify", description = "Do not compare the copy with the table before the switch.") private boolean noVerify;
  @Option(names = "--keep-as", paramLabel = "NAME", description = "Name of the branch that keeps the earlier history. Default: NAME-before-TIME.") private @Nullable String keepAs;
  @Option(names = "--ttl", paramLabel = "DURATION", description = "Drop that branch this long after the switch, or never. Default without --keep-as: the table's retention.") private @Nullable String ttl;
  @Option(names = "--discard", description = "Delete the earlier history at the switch.") private boolean discard;

  public ReshardCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    ManagerApi api = manager.api(surroundings);
    Screen screen = output.screen(surroundings);
    String route = "/tables/" + ManagerApi.part(table) + "/reshard";
    Map<String, Object> body = new LinkedHashMap<>(
        Map.of("slots", slots, "verify", !noVerify, "discard", discard));
    Optional.ofNullable(keepAs).ifPresent(given -> body.put("keepAs", given));
    Optional.ofNullable(ttl).ifPresent(given -> body.put("ttl", given));
    JsonNode plan = api.order("POST", route + "?dry-run=true", body);
    List<String> notices = plan.path("notices").valueStream().map(each -> each.path("text").asString(""))
        .toList();
    if (dryRun) {
      screen.done(plan, "table " + table + " can go from " + Cells.count(plan.path("slots").asLong(), "slots")
          + " to " + slots + "; nothing was changed\n" + String.join("\n", notices));
      return ExitCode.OK;
    }
    notices.forEach(screen::hint);
    wait.finish(api, screen, api.order("POST", route, body), this::summary);
    return ExitCode.OK;
  }

  private String summary(JobBody job) {
    String dropped = job.resultOr("dropped", "");
    return "table " + table + " has " + Cells.count(slots, "slots") + ": "
        + Cells.count(Long.parseLong(job.resultOr("keys", "0")), "keys")
        + (Boolean.parseBoolean(job.resultOr("verified", "")) ? ", verified" : ", not verified")
        + "; the switch took " + job.resultOr("pauseMs", "?") + " ms"
        + (Boolean.parseBoolean(job.resultOr("discarded", ""))
            ? ""
            : "\nits earlier history is in the branch " + job.table())
        + (dropped.isEmpty()
            ? ""
            : "\nthe older state " + dropped + " is discarded to stay within the table quota");
  }
}
