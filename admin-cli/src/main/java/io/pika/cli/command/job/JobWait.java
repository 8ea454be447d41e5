package io.pika.cli.command.job;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.Bodies;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Progress;
import io.pika.cli.show.Screen;
import io.pika.manager.rest.body.JobBody;
import java.time.Duration;
import tools.jackson.databind.JsonNode;

/**
 * Waits for one of the manager's jobs, showing the step that it is at. Ctrl-C ends the waiting, not the job; a manager
 * that goes away meanwhile is waited for too, because the next one goes on with the job.
 */
public final class JobWait {
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);

  private final ManagerApi api;
  private final Screen screen;

  public JobWait(ManagerApi api, Screen screen) {
    this.api = api;
    this.screen = screen;
  }

  /** Returns the job once it is done. Any other end is an error. */
  public JsonNode await(JsonNode accepted, Duration patience) throws ApiException, InterruptedException {
    long deadline = System.nanoTime() + patience.toNanos();
    JsonNode json = accepted;
    JobBody job = Bodies.read(json, JobBody.class);
    long id = job.id();
    try (Progress progress = new Progress(screen)) {
      while (!job.isOver()) {
        if (System.nanoTime() > deadline) {
          throw new ApiException(ApiException.Kind.FAILED, Jobs.title(job) + " is still running after "
              + patience.toSeconds() + " s; ./pika job watch " + id + " shows its progress");
        }
        progress.waiting(Jobs.title(job) + " " + Jobs.progress(job));
        Thread.sleep(BETWEEN_LOOKS);
        json = look(id, json, progress);
        job = Bodies.read(json, JobBody.class);
      }
    }
    refuseUnsuccessful(job);
    String unconfirmed = job.resultOr("unconfirmed", "");
    if (!unconfirmed.isEmpty()) {
      screen.hint("warning: " + Cells.count(Long.parseLong(unconfirmed), "nodes")
          + " did not confirm the change. A node that runs but cannot reach the manager serves clients"
          + " with the old settings until it reconnects");
    }
    return json;
  }

  /** Throws if the job has ended and is not done. */
  static void refuseUnsuccessful(JobBody job) throws ApiException {
    if (job.isOver() && !job.status().equals("done")) {
      throw new ApiException(ApiException.Kind.FAILED, Jobs.title(job)
          + (job.status().equals("failed") ? " failed: " + job.error() : " was " + job.status()));
    }
  }

  private JsonNode look(long id, JsonNode before, Progress progress)
      throws ApiException, InterruptedException {
    try {
      return api.get("/jobs/" + id + "?wait=1");
    } catch (ApiException trouble) {
      return switch (trouble.kind()) {
        case UNREACHABLE, BROKEN -> {
          progress.waiting("the manager does not answer; the job resumes when it is back");
          yield before;
        }
        case REFUSED -> throw new ApiException(ApiException.Kind.FAILED,
            "the outcome of job " + id + " is unknown: " + trouble.getMessage());
        case NOT_PERMITTED, FAILED -> throw trouble;
      };
    }
  }
}
