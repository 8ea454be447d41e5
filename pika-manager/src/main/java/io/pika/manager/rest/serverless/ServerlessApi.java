package io.pika.manager.rest.serverless;

import io.pika.core.model.Serverless.Phase;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Durations;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.input.SelfService;
import io.pika.manager.rest.input.SuspendAfter;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.rest.view.ServerlessViews;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Suspends and wakes serverless tables, and shows the services behind them. These changes are idempotent and create no jobs. */
public final class ServerlessApi {
  private static final String TABLE = "/api/v1/tables/{table}";
  private static final String WAL_RECOVERY = "/api/v1/wal-groups/{group}/recovery";
  private static final long WAKE_RETRY_NANOS = Duration.ofMillis(200).toNanos();

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/serverless", Role.VIEWER, ServerlessApi::status),
        Route.get(WAL_RECOVERY, Role.ADMIN, WalRecoveryApi::preview),
        Route.post(WAL_RECOVERY, Role.ADMIN, WalRecoveryApi::recover),
        Route.post(TABLE + "/suspend", Role.OPERATOR, ServerlessApi::suspend).forTenants(),
        Route.post(TABLE + "/wake", Role.OPERATOR, ServerlessApi::wake).forTenants(),
        Route.put(TABLE + "/suspend-after", Role.OPERATOR, ServerlessApi::setSuspendAfter).forTenants(),
        Route.put(TABLE + "/retention", Role.OPERATOR, ServerlessApi::setRetention).forTenants());
  }

  private static void status(Call call) {
    call.allowQuery();
    call.answer(200, ServerlessViews.status(call.term()));
  }

  private static void suspend(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseFields();
    Duration timeout = call.patience();
    int id = Lookup.table(call).id();
    StateChanges.decide(call, new ServerlessRequest.SuspendTable(id));
    // The request leaves the table suspending or suspended, so any other phase or a later epoch is a new activation.
    long epoch = current(call, id).epoch();
    Predicate<TableRecord> ended = table -> phase(table) != Phase.SUSPENDING || table.epoch() > epoch;
    TableRecord table = await(call, id, ended, timeout);
    answer(call, table, ended.test(table) ? "" : progress(table));
  }

  private static void wake(Call call) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseFields();
    long deadline = System.nanoTime() + call.patience().toNanos();
    int id = Lookup.table(call).id();
    String shortage;
    TableRecord table;
    do {
      shortage = requestWake(call, id);
      long remainingNanos = deadline - System.nanoTime();
      // A refilled pool is not a state change, so that case polls.
      table = shortage.isEmpty()
          ? await(call, id, ServerlessApi::isSettled, Duration.ofNanos(remainingNanos))
          : await(call, id, now -> phase(now) != Phase.SUSPENDED,
              Duration.ofNanos(Math.min(WAKE_RETRY_NANOS, remainingNanos)));
      // A failed wake is not repeated: a table that crashes compute nodes would use up the pool.
      String error = table.asServerless().activation().error();
      if (shortage.isEmpty() && !error.isEmpty()) {
        throw new ApiError(503, "wake_failed", "table " + table.name() + " cannot wake: " + error, "");
      }
    } while (phase(table) != Phase.ACTIVE && System.nanoTime() - deadline < 0);
    answer(call, table, phase(table) == Phase.SUSPENDED && !shortage.isEmpty() ? shortage : progress(table));
  }

  /** A waking table with an error is not settled: its compute node keeps trying. */
  static boolean isSettled(TableRecord table) {
    return phase(table) == Phase.ACTIVE || phase(table) == Phase.SUSPENDED;
  }

  /** Returns why the table has to wait for the pool to refill; empty if it does not. */
  private static String requestWake(Call call, int id) throws InterruptedException {
    try {
      StateChanges.decide(call, call.term().serverless().wakeRequest(id));
      return "";
    } catch (ApiError refused) {
      if (refused.code().equals("pool_empty") && call.term().serverless().expectsRefill()) {
        return String.valueOf(refused.getMessage());
      }
      throw refused;
    }
  }

  private static void setSuspendAfter(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    long suspendAfterMs = SuspendAfter.parseMs(body.text("suspendAfter"));
    body.end();
    change(call, new ServerlessRequest.SetSuspendAfter(Lookup.table(call).id(), suspendAfterMs));
  }

  private static void setRetention(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    long retentionMs = Durations.fieldMs("retention", body.text("retention"));
    body.end();
    SelfService.checkRetention(call.caller(), retentionMs);
    change(call, new ServerlessRequest.SetRetention(Lookup.table(call).id(), retentionMs));
  }

  static void change(Call call, ServerlessRequest setting) throws InterruptedException {
    change(call, setting.table(), setting);
  }

  static void change(Call call, int id, Request setting) throws InterruptedException {
    StateChanges.decideIfUnchanged(call, setting, id);
    TableRecord table = current(call, id);
    call.answerVersion(table.settingsVersion());
    call.answer(200, CallerViews.of(call).wholeTable(table));
  }

  /** Returns the table when the condition holds or the time is over. */
  static TableRecord await(Call call, int id, Predicate<TableRecord> condition, Duration timeout)
      throws InterruptedException {
    call.term().controller().await(() -> condition.test(current(call, id)), timeout);
    return current(call, id);
  }

  /** By id, because the table may be renamed during the call. */
  private static TableRecord current(Call call, int id) {
    return Lookup.table(call.term(), Integer.toString(id));
  }

  private static Phase phase(TableRecord table) {
    return table.asServerless().phase();
  }

  static String progress(TableRecord table) {
    return switch (phase(table)) {
      case SUSPENDED -> "no compute node is assigned yet";
      case WAKING -> "compute node " + table.computeNode() + " is opening the table";
      case SUSPENDING -> "compute node " + table.computeNode() + " is committing its last writes";
      case ACTIVE -> "";
    };
  }

  /** @param waiting empty if the change is complete */
  static void answer(Call call, TableRecord table, String waiting) {
    call.answer(waiting.isEmpty() ? 200 : 202,
        CallerViews.of(call).wholeTable(table).put("done", waiting.isEmpty()).put("waiting",
            CallerViews.of(call).waiting(waiting)));
  }
}
