package io.pika.cli.command.table;

import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.PasswordOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.command.job.WaitOptions;
import io.pika.cli.serverless.ServerlessTable;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Screen;
import io.pika.cli.tenant.TableLimitOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "set", mixinStandardHelpOptions = true, description = {
    "Change a table's settings while it is in use.",
    "Omitted options stay unchanged. Several changes are made in turn, and the first that fails ends the command."}, footer = {
        "", "Examples:", "  ./pika table set app --suspend-after never --read-consistency session",
        "  ./pika table set acme/db1 --storage 1gb --eviction allkeys-lru",
        "  ./pika table set shop --replicas 3 --acks majority", "",
        "A new replica acknowledges writes after its full sync. Surplus replicas are removed once they are no"
            + " longer needed. Follow the progress with slot list or job list."})
public final class TableSetCommand implements Callable<Integer> {
  private final Surroundings surroundings;

  @Mixin ManagerOptions manager = new ManagerOptions();
  @Mixin OutputOptions output = new OutputOptions();
  @Mixin WaitOptions wait = new WaitOptions();
  @Mixin PasswordOptions password = new PasswordOptions();
  @Mixin TableLimitOptions limits = new TableLimitOptions();
  @Mixin ScaleOptions size = new ScaleOptions();
  @Parameters(paramLabel = "NAME", description = TableCommands.NAME_HELP) String name = "";
  @Option(names = "--replicas", paramLabel = "N", description = "Replicas per slot, including the leader, each on a different node.")
  @Nullable Integer replicas;
  @Option(names = "--acks", paramLabel = "N", description = "Followers that must acknowledge a write before the reply: a number, or majority.")
  @Nullable String acks;
  @Option(names = "--cross-slot", paramLabel = "WHAT", description = TableCommands.CROSS_SLOT_HELP) TableCommands.@Nullable CrossSlotChoice crossSlot;
  @Option(names = "--suspend-after", paramLabel = "DURATION", description = TableCommands.SUSPEND_AFTER_HELP)
  @Nullable String suspendAfter;
  @Option(names = "--retention", paramLabel = "DURATION", description = TableCommands.RETENTION_HELP)
  @Nullable String retention;
  @Option(names = "--read-consistency", paramLabel = "LEVEL", description = "Of reads from readers: strong, session or eventual.")
  @Nullable String readConsistency;
  @Option(names = "--compute", paramLabel = "shared|dedicated|auto", description = "Compute class of a table of the default tenant. Other tables have their tenant's.")
  @Nullable String compute;
  @Option(names = "--eviction", paramLabel = "POLICY", description = "What to do at the storage quota: noeviction, allkeys-lru, allkeys-lfu, allkeys-random, volatile-lru, volatile-lfu, volatile-random or volatile-ttl.")
  @Nullable String eviction;
  @Option(names = "--ttl", paramLabel = "DURATION", description = "Drop a branch after this time from now, or never.")
  @Nullable String ttl;
  @Option(names = "--blocked", negatable = true, description = "Reject all clients, or accept them again.")
  @Nullable Boolean blocked;
  @Option(names = "--no-password", description = "Remove the table's password.") boolean noPassword;
  @Option(names = "--dry-run", description = "With --replicas or --acks alone: show which nodes would gain or lose replicas.") boolean dryRun;

  /** One request. Its text completes the sentence "table NAME has". */
  private record Change(String method, String route, @Nullable Map<String, ?> body, String text) {}

  public TableSetCommand(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public Integer call() throws Exception {
    List<Change> jobs = jobs();
    List<Change> settings = settings();
    if (jobs.isEmpty() && settings.isEmpty()) {
      throw usage("nothing to set: give an option such as --suspend-after, --storage or --replicas");
    }
    if (dryRun && (jobs.size() + settings.size() > 1 || (replicas == null && acks == null))) {
      throw usage("--dry-run works only with --replicas and --acks");
    }
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    String path = "/tables/" + ManagerApi.part(name);
    if (dryRun) {
      return TableCommands.showPlan(screen,
          api.order("PUT", path + "/replication?dry-run=true", jobs.getFirst().body));
    }
    List<String> made = new ArrayList<>();
    for (Change job : jobs) {
      JsonNode accepted = api.order(job.method, path + "/" + job.route, job.body);
      made.add(
          wait.noWait ? job.text + " once job " + accepted.path("id").asString("") + " is done" : job.text);
      boolean isLast = settings.isEmpty() && made.size() == jobs.size();
      wait.finish(api,
          isLast
              ? screen
              : new Screen(new PrintWriter(Writer.nullWriter()), screen.err(), Screen.TerminalTraits.NONE),
          accepted, summary(made));
    }
    for (Change setting : settings) {
      JsonNode answer = api.order(setting.method, path + "/" + setting.route, setting.body);
      made.add(switch (setting.route) {
        case "suspend-after" -> "suspend-after " + ServerlessTable.serverless(answer).suspendAfter();
        case "retention" -> "retention " + ServerlessTable.serverless(answer).retention();
        default -> setting.text;
      });
      if (made.size() == jobs.size() + settings.size()) {
        screen.done(setting.route.equals("scaling") ? api.get(path) : answer, summary(made));
      }
    }
    return ExitCode.OK;
  }

  private String summary(List<String> made) {
    return "table " + name + " has " + String.join(" and ", made);
  }

  private List<Change> jobs() throws IOException {
    List<Change> jobs = new ArrayList<>();
    Map<String, Object> replication = new LinkedHashMap<>();
    List<String> texts = new ArrayList<>();
    if (replicas != null) {
      replication.put("replicas", replicas);
      texts.add(Cells.count(replicas, "replicas"));
    }
    if (acks != null) {
      replication.put("acks", acks);
      texts.add("acks " + acks);
    }
    if (!replication.isEmpty()) {
      jobs.add(new Change("PUT", "replication", replication, String.join(" and ", texts)));
    }
    Optional.ofNullable(crossSlot).ifPresent(given -> jobs.add(put("cross-slot", "crossSlot", given.name())));
    if (noPassword) {
      password.refuseBeside("--no-password");
      jobs.add(new Change("DELETE", "password", null, "no password"));
    }
    password.read(surroundings)
        .ifPresent(
            given -> jobs.add(new Change("PUT", "password", Map.of("password", given), "a new password")));
    if (blocked != null) {
      jobs.add(new Change("POST", blocked ? "block" : "unblock", null,
          blocked ? "its clients blocked" : "its clients unblocked"));
    }
    return jobs;
  }

  /** Retention goes last, because shortening it discards history. */
  private List<Change> settings() {
    List<Change> settings = new ArrayList<>();
    if (!limits.fields().isEmpty()) {
      settings.add(new Change("PUT", "limits", limits.fields(), "new limits"));
    }
    if (!size.body().isEmpty()) {
      settings.add(new Change("PUT", "scaling", size.body(), "a new size"));
    }
    Optional.ofNullable(compute).ifPresent(given -> settings.add(put("compute", "compute", given)));
    Optional.ofNullable(readConsistency)
        .ifPresent(given -> settings.add(put("read-consistency", "readConsistency", given)));
    Optional.ofNullable(suspendAfter)
        .ifPresent(given -> settings.add(put("suspend-after", "suspendAfter", given)));
    Optional.ofNullable(eviction).ifPresent(given -> settings.add(put("eviction", "eviction", given)));
    Optional.ofNullable(ttl).ifPresent(given -> settings.add(put("ttl", "ttl", given)));
    Optional.ofNullable(retention).ifPresent(given -> settings.add(put("retention", "retention", given)));
    return settings;
  }

  private static Change put(String route, String field, String value) {
    return new Change("PUT", route, Map.of(field, value), route + " " + value);
  }

  private ParameterException usage(String problem) {
    return new ParameterException(manager.command.commandLine(), problem);
  }
}
