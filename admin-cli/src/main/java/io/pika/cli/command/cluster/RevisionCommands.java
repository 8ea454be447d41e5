package io.pika.cli.command.cluster;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.LocalCluster;
import io.pika.cli.local.Programs;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Column;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import io.pika.cli.show.TextTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

@Command(name = "revision", mixinStandardHelpOptions = true, description = "Roll out software versions to compute nodes, and roll them back.")
public final class RevisionCommands {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Surroundings surroundings;

  /** Whether and how long to wait for the tables to move. */
  static final class Waiting {
    @Option(names = "--no-wait", description = "Return before the active tables have moved.") boolean noWait;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "600", description = "Maximum time to wait. The moves continue after a timeout. Default: ${DEFAULT-VALUE}.") int timeoutSeconds;
  }

  public RevisionCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Command(name = "list", mixinStandardHelpOptions = true, description = "List the revisions with their nodes and active tables.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode status = manager.api(surroundings).get("/revisions");
    output.screen(surroundings).list(status,
        List.of(Column.of("revision", "name"), Column.number("tables", "tables"),
            Column.number("wanted", "wantedTables"),
            Column.number("active nodes", "activeNodes"), Column.number("idle nodes", "idleNodes"),
            Column.of("image", "image")),
        status.path("revisions"));
    return ExitCode.OK;
  }

  @Command(name = "rules", mixinStandardHelpOptions = true, description = "List the rules. The first that matches a tenant applies.")
  int rules(@Mixin ManagerOptions manager, @Mixin OutputOptions output) throws Exception {
    JsonNode status = manager.api(surroundings).get("/revisions");
    output.screen(surroundings)
        .list(status,
            List.of(Column.of("revision", "revision"), Column.number("percent", "percent"),
                Column.of("region", "region"), Column.of("tenant prefix", "tenantPrefix")),
            status.path("rules"));
    return ExitCode.OK;
  }

  @Command(name = "add", mixinStandardHelpOptions = true, description = "Add a revision. No table uses it before a rollout.")
  int add(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "REVISION", description = "Revision name.") String name,
      @Option(names = "--image", paramLabel = "IMAGE", defaultValue = "", description = "For Kubernetes: its container image.") String image,
      @Option(names = "--build", paramLabel = "DIR", description = "For a local cluster: its unpacked package or built checkout. Default: this one.") @Nullable Path build)
      throws Exception {
    ClusterDir dir = surroundings.dir(manager.dir);
    Optional<ClusterDir.Description> local = manager.isLocal(surroundings)
        ? dir.description().filter(cluster -> cluster.serverless() != null)
        : Optional.empty();
    Programs own = surroundings.programs();
    Programs programs = build == null
        ? own
        : new Programs(build.toAbsolutePath().normalize(), own.java(), own.path());
    if (build != null && (local.isEmpty() || !Files.isDirectory(programs.libraries()))) {
      throw new ParameterException(manager.command.commandLine(),
          local.isEmpty()
              ? "--build needs a local serverless cluster"
              : build + " is neither a package nor a built checkout");
    }
    JsonNode status = manager.api(surroundings).post("/revisions", Map.of("name", name, "image", image));
    if (local.isPresent()) {
      new LocalCluster(dir, programs).writeRevisionCommand(name, local.get());
    }
    output.screen(surroundings).done(status,
        "added revision " + name + "; next: ./pika revision rollout " + name + " --percent 5");
    return ExitCode.OK;
  }

  @Command(name = "rollout", mixinStandardHelpOptions = true, description = "Assign a percentage of the tenants to a revision, and move their active tables.")
  int rollout(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin Waiting waiting,
      @Parameters(paramLabel = "REVISION", description = "Revision name.") String name,
      @Option(names = "--percent", paramLabel = "N", required = true, description = "0 to 100; 0 removes the rule.") int percent,
      @Option(names = "--region", paramLabel = "REGION", defaultValue = "", description = "Only tenants whose home is this region.") String region,
      @Option(names = "--tenant-prefix", paramLabel = "PREFIX", defaultValue = "", description = "Only tenants whose name starts with this.") String prefix)
      throws Exception {
    ManagerApi api = manager.api(surroundings);
    return follow(api, output, waiting, api.post(path(name) + "/rollout",
        Map.of("percent", percent, "region", region, "tenantPrefix", prefix)));
  }

  @Command(name = "rollback", mixinStandardHelpOptions = true, description = "Remove all rules of a revision, and move its tables back.")
  int rollback(@Mixin ManagerOptions manager, @Mixin OutputOptions output, @Mixin Waiting waiting,
      @Parameters(paramLabel = "REVISION", description = "Revision name.") String name) throws Exception {
    ManagerApi api = manager.api(surroundings);
    return follow(api, output, waiting, api.post(path(name) + "/rollback", Map.of()));
  }

  @Command(name = "remove", mixinStandardHelpOptions = true, description = "Remove a revision that no tenant uses.")
  int remove(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "REVISION", description = "Revision name.") String name) throws Exception {
    output.screen(surroundings).done(manager.api(surroundings).delete(path(name)),
        "removed revision " + name);
    return ExitCode.OK;
  }

  private static String path(String revision) {
    return "/revisions/" + ManagerApi.part(revision);
  }

  private int follow(ManagerApi api, OutputOptions output, Waiting waiting, JsonNode first) throws Exception {
    Screen screen = output.screen(surroundings);
    long deadline = System.nanoTime() + Duration.ofSeconds(waiting.timeoutSeconds).toNanos();
    JsonNode status = first;
    try (Progress progress = new Progress(screen)) {
      while (!waiting.noWait && status.path("pending").asInt() > 0) {
        if (System.nanoTime() - deadline >= 0) {
          throw new ApiException(ApiException.Kind.FAILED,
              "the rules are saved, but the moves are not finished: " + summary(status));
        }
        progress.waiting(summary(status));
        Thread.sleep(POLL_INTERVAL);
        status = api.get("/revisions");
      }
    }
    screen.done(status, summary(status));
    return ExitCode.OK;
  }

  private static String summary(JsonNode status) {
    int tables = status.path("tables").asInt();
    String error = TextTable.clean(status.path("error").asString(""));
    return (tables - status.path("pending").asInt()) + " of " + Cells.count(tables, "active tables")
        + " on the assigned revision" + (error.isEmpty() ? "" : "; " + error);
  }
}
