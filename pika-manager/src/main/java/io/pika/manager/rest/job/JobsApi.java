package io.pika.manager.rest.job;

import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.job.JobPriority;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Jobs: what runs, what it waits for, what was done lately. */
public final class JobsApi {
  private static final int MOST_A_PAGE = 1000;
  private static final int USUAL_A_PAGE = 1000;

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/jobs", Role.VIEWER, JobsApi::list).forTenants(),
        Route.get("/api/v1/jobs/{job}", Role.VIEWER, JobsApi::show).forTenants(),
        Route.post("/api/v1/jobs/{job}/priority", Role.OPERATOR, JobsApi::prioritize));
  }

  private static void prioritize(Call call) throws InterruptedException {
    call.allowQuery("wait");
    JsonFields body = call.body();
    String word = body.text("priority");
    body.end();
    JobPriority priority = Arrays.stream(JobPriority.values())
        .filter(each -> each.name().equalsIgnoreCase(word)).findFirst()
        .orElseThrow(() -> ApiError.badRequest("invalid_field", "priority must be clients or speed", ""));
    StateChanges.awaitJob(call,
        StateChanges.decide(call, new Request.PrioritizeJob(idInPath(call), priority)));
  }

  /** The newest first. */
  private static void list(Call call) {
    call.allowQuery("limit", "before", "status", "table");
    int limit = call.query("limit", USUAL_A_PAGE, 1, MOST_A_PAGE);
    long before = call.query("before", Integer.MAX_VALUE, 1, Integer.MAX_VALUE);
    JobStatus status = status(call.query("status"));
    String table = call.query("table");
    Collection<JobRecord> jobs = status == JobStatus.RUNNING
        ? new ArrayList<>(call.term().state().runningJobs()).reversed()
        : call.term().state().jobs();
    List<JobRecord> page = jobs.stream()
        .filter(job -> CallerViews.of(call).isVisible(job) && CallerViews.of(call).jobId(job) < before
            && (status == null || job.status() == status)
            && (table == null || isAbout(call, job, table)))
        .limit(limit + 1L).toList();
    ObjectNode json = Call.object();
    ArrayNode list = json.putArray("jobs");
    page.stream().limit(limit).forEach(job -> list.add(CallerViews.of(call).job(job)));
    if (page.size() > limit) {
      json.put("next", CallerViews.of(call).jobId(page.get(limit - 1)));
    }
    call.answer(200, json);
  }

  private static boolean isAbout(Call call, JobRecord job, String nameOrId) {
    if (!job.kind().isAboutATable()) {
      return false;
    }
    String name = call.caller().qualify(nameOrId);
    TableRecord table = call.term().state().table(name);
    return job.name().equals(name) || Integer.toString(CallerViews.of(call).subject(job)).equals(nameOrId)
        || table != null && table.id() == job.subject();
  }

  private static void show(Call call) throws InterruptedException {
    call.allowQuery("wait");
    String id = call.path("job");
    JobRecord job = call.term().controller().await(idInPath(call), call.patience());
    if (job == null) {
      throw new ApiError(404, "job_not_found", "there is no job " + Call.printable(id),
          "only the most recent finished jobs are kept");
    }
    call.answer(200, CallerViews.of(call).job(job));
  }

  /** The cluster-wide id of the job in the path; -1 if the caller has no such job. */
  public static long idInPath(Call call) {
    String text = call.path("job");
    long number = text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
    CallerViews views = CallerViews.of(call);
    return call.caller().isTenant()
        ? views.jobs().filter(job -> views.jobId(job) == number).mapToLong(JobRecord::id).findFirst()
            .orElse(-1)
        : number;
  }

  private static @Nullable JobStatus status(@Nullable String word) {
    if (word == null) {
      return null;
    }
    for (JobStatus status : JobStatus.values()) {
      if (Views.word(status).equals(word)) {
        return status;
      }
    }
    throw ApiError.badRequest("invalid_parameter",
        "status must be running, paused, cancelling, done, failed or cancelled", "");
  }
}
