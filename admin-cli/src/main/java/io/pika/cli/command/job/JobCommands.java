package io.pika.cli.command.job;

import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.command.ExitCode;
import io.pika.cli.command.ManagerOptions;
import io.pika.cli.command.OutputOptions;
import io.pika.cli.command.Surroundings;
import io.pika.cli.show.Column;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.body.JobBody;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

@Command(name = "job", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND", description = {
    "Inspect and control background jobs.",
    "Jobs are durable and resume after a manager restart."})
public final class JobCommands implements Runnable {
  private final Surroundings surroundings;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli
  private CommandSpec spec;

  public JobCommands(Surroundings surroundings) {
    this.surroundings = surroundings;
  }

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(name = "list", aliases = "ls", mixinStandardHelpOptions = true, description = "List jobs, newest first.")
  int list(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Option(names = {"-n",
          "--limit"}, paramLabel = "N", defaultValue = "50", description = "Maximum number of jobs, up to 1000. Default: ${DEFAULT-VALUE}.") int limit)
      throws Exception {
    JsonNode jobs = manager.api(surroundings).get("/jobs?limit=" + limit);
    output.screen(surroundings).list(jobs, Jobs.COLUMNS, jobs.path("jobs"));
    return ExitCode.OK;
  }

  @Command(name = "show", mixinStandardHelpOptions = true, description = "Show one job and its steps.")
  int show(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "ID", description = "Job ID, from job list.") long id)
      throws Exception {
    JsonNode job = manager.api(surroundings).get("/jobs/" + id);
    Screen screen = output.screen(surroundings);
    switch (screen.form()) {
      case JSON -> screen.json(job);
      case TABLE, TSV -> {
        screen.card(job, Jobs.COLUMNS);
        screen.list(job.path("steps"), List.of(Column.of("step", "text"), Column.of("started", "startedAt"),
            Column.of("finished", "finishedAt")), job.path("steps"));
      }
    }
    return ExitCode.OK;
  }

  @Command(name = "pause", mixinStandardHelpOptions = true, description = {
      "Pause a job that moves slots.",
      "Moves in progress finish. No new move starts until job resume."})
  int pause(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "ID", description = "Job ID, from job list.") long id)
      throws Exception {
    return tell(manager, output, id, "pause", "is paused");
  }

  @Command(name = "resume", mixinStandardHelpOptions = true, description = "Resume a paused job.")
  int resume(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "ID", description = "Job ID, from job list.") long id)
      throws Exception {
    return tell(manager, output, id, "resume", "is resumed");
  }

  @Command(name = "cancel", mixinStandardHelpOptions = true, description = {
      "Cancel a move, branch, backup, restore or recovery.",
      "Unfinished moves are rolled back. Completed moves are kept."})
  int cancel(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "ID", description = "Job ID, from job list.") long id)
      throws Exception {
    return tell(manager, output, id, "cancel", "is being cancelled");
  }

  @Command(name = "prefer", mixinStandardHelpOptions = true, description = {
      "Choose whether a move, split, backup or restore yields to clients.",
      "With speed it finishes sooner, and requests may take longer meanwhile."})
  int prefer(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(index = "0", paramLabel = "ID", description = "Job ID, from job list.") long id,
      @Parameters(index = "1", paramLabel = "PRIORITY", description = "Either speed or clients. Every job starts with clients.") String priority)
      throws Exception {
    JsonNode job = manager.api(surroundings).order("POST", "/jobs/" + id + "/priority",
        Map.of("priority", priority));
    output.screen(surroundings).done(job,
        Jobs.title(Bodies.read(job, JobBody.class)) + " now prefers " + priority);
    return ExitCode.OK;
  }

  private int tell(ManagerOptions manager, OutputOptions output, long id, String word, String then)
      throws Exception {
    JsonNode job = manager.api(surroundings).order("POST", "/jobs/" + id + "/" + word, null);
    output.screen(surroundings).done(job, Jobs.title(Bodies.read(job, JobBody.class)) + " " + then);
    return ExitCode.OK;
  }

  @Command(name = "watch", mixinStandardHelpOptions = true, description = "Show a job's progress until it ends. Fails unless the job is done.")
  int watch(@Mixin ManagerOptions manager, @Mixin OutputOptions output,
      @Parameters(paramLabel = "ID", description = "Job ID, from job list.") long id,
      @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "600", description = "Maximum time to wait. Default: ${DEFAULT-VALUE}.") int timeoutSeconds)
      throws Exception {
    Screen screen = output.screen(surroundings);
    ManagerApi api = manager.api(surroundings);
    JsonNode job = new JobWait(api, screen).await(api.get("/jobs/" + id), Duration.ofSeconds(timeoutSeconds));
    JobBody ended = Bodies.read(job, JobBody.class);
    screen.done(job, Jobs.title(ended) + ": " + ended.status());
    return ExitCode.OK;
  }
}
