package io.pika.cli.command.job;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.body.JobBody;
import java.time.Duration;
import java.util.function.Function;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** For commands whose work goes on in the manager as a job. */
public final class WaitOptions {
  @Option(names = "--no-wait", description = "Print the job ID and return without waiting for the job.") public boolean noWait;

  @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "60", description = "Maximum time to wait. The job continues after a timeout. Default: ${DEFAULT-VALUE}.") int timeoutSeconds;

  /**
   * @param accepted the manager's answer: the job
   * @param sentence said when it is done
   */
  public void finish(ManagerApi api, Screen screen, JsonNode accepted, String sentence)
      throws ApiException, InterruptedException {
    finish(api, screen, accepted, _ -> sentence);
  }

  /** The same, with a sentence made from the finished job. */
  public void finish(ManagerApi api, Screen screen, JsonNode accepted, Function<JobBody, String> sentence)
      throws ApiException, InterruptedException {
    if (noWait) {
      JobWait.refuseUnsuccessful(Bodies.read(accepted, JobBody.class));
      screen.done(accepted, "job " + accepted.path("id").asString(""));
      return;
    }
    JsonNode job = await(api, screen, accepted);
    screen.done(job, sentence.apply(Bodies.read(job, JobBody.class)));
  }

  /** Returns the job if it succeeds. */
  public JsonNode await(ManagerApi api, Screen screen, JsonNode accepted)
      throws ApiException, InterruptedException {
    return new JobWait(api, screen).await(accepted, Duration.ofSeconds(timeoutSeconds));
  }
}
