package io.pika.manager.rest.access;

import io.grpc.StatusRuntimeException;
import io.javalin.http.HandlerType;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.rest.backup.BackupsApi;
import io.pika.manager.rest.data.DataApi;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.http.TenantPermits;
import io.pika.manager.state.rules.MemoryAdmission;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;

/** Runs the requests of tenants: refuses the operators' routes, bounds each tenant's load, and keeps the cluster out of error texts. */
public final class TenantGate {
  /** Conflicts whose text is known to name nothing but the caller's own things. */
  private static final Set<String> PUBLIC_CONFLICTS = Set.of("table_exists", "table_quota_exceeded",
      "table_not_ready",
      "database_name", "not_serverless", "outside_window", "too_many", "too_large_in_all", "too_many_tokens",
      "too_many_accounts", "too_many_jobs", "too_many_backups", "no_session", "no_account", "user_exists",
      MemoryAdmission.CODE);

  private final LongSupplier nowMs;
  /** Half of the controller's queue always stays free for nodes and operators. */
  private final TenantPermits inFlight = new TenantPermits(32, 2048);
  private final Attempts reads;
  private final Attempts changes;

  public TenantGate(SecureRandom random, LongSupplier nowMs) {
    this.nowMs = nowMs;
    this.reads = new Attempts(600, Duration.ofMillis(50), random.nextLong());
    this.changes = new Attempts(60, Duration.ofSeconds(1), random.nextLong());
  }

  public void handle(Route route, Call call) throws InterruptedException {
    if (route.audience() == Route.Audience.OPERATORS) {
      throw ApiError.operatorsOnly();
    }
    // Reading backups lists the object store, which costs more than most changes.
    boolean cheap = route.path().equals(DataApi.QUERY)
        || (route.method().equals(HandlerType.GET) && !route.path().startsWith(BackupsApi.BACKUPS));
    long waitSeconds = (cheap ? reads : changes).begin(call.caller().tenantName(), nowMs.getAsLong());
    if (waitSeconds > 0 || !inFlight.tryAcquire(call.caller().tenant())) {
      call.answerHeader("Retry-After", Long.toString(Math.max(1, waitSeconds)));
      throw new ApiError(429, "too_many_requests", "this tenant is sending too many requests",
          "try again in a second");
    }
    try {
      route.handler().handle(call);
    } catch (ApiError e) {
      throw redact(e);
    } catch (StatusRuntimeException e) {
      throw redact(new ApiError(503, "storage_unavailable", NodeChannels.describe(e), ""));
    } finally {
      inFlight.release(call.caller().tenant());
    }
  }

  /** Texts that come from the state or from nodes may hold cluster-wide ids, so the tenant gets the code in words. */
  private static ApiError redact(ApiError error) {
    int status = error.status();
    if (status < 500 && status != 404 && (status != 409 || PUBLIC_CONFLICTS.contains(error.code()))) {
      return error;
    }
    return new ApiError(status, error.code(), error.code().replace('_', ' '),
        status >= 500 ? "try again; if it keeps failing, contact the cluster's operator" : "");
  }
}
