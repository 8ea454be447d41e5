package io.pika.manager.rest.job;

import io.pika.core.meta.MetadataException;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands orders to the controller, and answers with the job that comes of them. */
public final class StateChanges {
  private static final Logger LOG = LoggerFactory.getLogger(StateChanges.class);
  private static final long DECISION_TIMEOUT_MS = 10_000;
  private static final Pattern REQUEST_ID = Pattern.compile("[\\x21-\\x7e]{1,128}");

  private StateChanges() {}

  /** @param fingerprint what the request asks for, without secrets */
  public static Origin origin(Call call, String fingerprint) {
    String requestId = call.header("Idempotency-Key");
    if (!requestId.isEmpty() && !REQUEST_ID.matcher(requestId).matches()) {
      throw ApiError.badRequest("invalid_idempotency_key", "invalid Idempotency-Key",
          "use 1 to 128 visible ASCII characters, such as a UUID");
    }
    String owned = requestId.isEmpty() ? "" : call.caller().key() + ":" + requestId;
    return new Origin(call.caller().name(), owned, fingerprint);
  }

  /**
   * Answers a request that was carried out before under the same key with the job that came of it. Asked before
   * what the request names is looked for: it may be gone or be called otherwise because of that job.
   */
  public static boolean answerRepeated(Call call, Origin origin) throws InterruptedException {
    JobRecord known = origin.requestId().isEmpty()
        ? null
        : call.term().state().jobOfRequest(origin.requestId());
    if (known == null || !known.origin().fingerprint().equals(origin.fingerprint())) {
      return false;
    }
    awaitJob(call, known.id());
    return true;
  }

  /** 202 with the job while it runs, 200 when it is over within the time that the caller waits. */
  public static void carryOut(Call call, JobRequest order) throws InterruptedException {
    call.patience();
    awaitJob(call, decide(call, order));
  }

  /** The same, if the table's settings are still those that the caller has seen. */
  public static void carryOut(Call call, JobRequest order, int table) throws InterruptedException {
    call.patience();
    awaitJob(call, decideIfUnchanged(call, order, table));
  }

  /** Like {@link #decide}, but honors If-Match on the table's settings. */
  public static long decideIfUnchanged(Call call, Request request, int table) throws InterruptedException {
    Expected expected = call.expected();
    return expected.any()
        ? decide(call, request)
        : await(call, new Request.IfSettings(table, expected, recorded(call, request)));
  }

  private static Request recorded(Call call, Request request) {
    return new Request.Recorded(request, call.caller().author());
  }

  public static void awaitJob(Call call, long id) throws InterruptedException {
    JobRecord job = call.term().controller().await(id, call.patience());
    if (job == null) {
      throw new ApiError(404, "job_not_found", "job " + id + " has finished and is no longer stored", "");
    }
    call.answerHeader("Location", "/api/v1/jobs/" + CallerViews.of(call).jobId(job));
    call.answer(job.isRunning() ? 202 : 200, CallerViews.of(call).job(job));
  }

  /** Waits until the decision is durable; gives what it is about. */
  public static long decide(Call call, Request request) throws InterruptedException {
    return await(call, recorded(call, request));
  }

  /** For somebody who is about to be known. */
  public static long decide(Call call, Request request, Request.Author author) throws InterruptedException {
    return await(call, new Request.Recorded(request, author));
  }

  private static long await(Call call, Request request) throws InterruptedException {
    try {
      return switch (call.term().submit(request).get(DECISION_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
        case Decision.Accepted accepted -> accepted.answer();
        case Decision.Rejected rejected -> throw ApiError.of(rejected.refusal());
      };
    } catch (TimeoutException slow) {
      throw new ApiError(504, "timeout", "the request timed out, but may still take effect",
          "check the job list; a request with an Idempotency-Key is safe to retry");
    } catch (ExecutionException failure) {
      if (failure.getCause() instanceof MetadataException trouble) {
        throw trouble(trouble);
      }
      LOG.error("internal error in a request", failure);
      throw new ApiError(500, "internal", "internal error in the manager", "see the manager's log");
    }
  }

  public static ApiError trouble(MetadataException trouble) {
    String message = "the manager cannot write its metadata: " + trouble.getMessage();
    return switch (trouble.kind()) {
      case UNAVAILABLE -> new ApiError(503, "store_unavailable", message, "nothing was changed; try again");
      case OUTCOME_UNKNOWN -> new ApiError(503, "outcome_unknown", message,
          "the change may have been applied; check before you retry");
      case COMPACTED, LEASE_LOST, CLOSED ->
        new ApiError(503, "not_leading", message, "try again in a second");
    };
  }
}
