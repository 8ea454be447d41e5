package io.pika.manager.rest.backup;

import io.grpc.StatusRuntimeException;
import io.pika.core.rpc.BackupProto.BackupPolicy;
import io.pika.core.rpc.BackupProto.BackupStatus;
import io.pika.core.topology.BackupAttachments;
import io.pika.manager.jobs.backup.BackupCatalog;
import io.pika.manager.jobs.backup.BackupNodes;
import io.pika.manager.jobs.backup.TableBackups;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Durations;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.input.SelfService;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.CallerViews;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.rules.AttachmentChanges;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** A table's backup schedule, retention and archiving. */
public final class BackupPolicyApi {
  private static final String POLICY = "/api/v1/tables/{table}/backup-policy";
  private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_INTERVAL = Duration.ofDays(366);
  private static final int MAX_KEEP = 1000;
  private static final int MAX_ATTEMPTS = 5;

  private final LongSupplier nowMs;

  public BackupPolicyApi(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  public List<Route> routes() {
    return List.of(Route.get(POLICY, Role.VIEWER, this::show).forTenants(),
        Route.put(POLICY, Role.OPERATOR, BackupsApi.checked(this::set)).forTenants(),
        Route.delete(POLICY, Role.OPERATOR, BackupsApi.checked(this::remove)).forTenants());
  }

  private void show(Call call) throws InterruptedException {
    call.allowQuery();
    TableBackups backups = new TableBackups(call.term(), Lookup.table(call).id());
    BackupPolicy policy = backups.policy();
    BackupStatus status = backups.status();
    ObjectNode json = Call.object().put("keep", policy.getKeep()).put("archive", policy.getArchive());
    backups.nextScheduledMs().ifPresent(ms -> json.put("every", Durations.format(policy.getEveryMs()))
        .put("nextBackupAt", Views.time(Math.max(ms, nowMs.getAsLong()))));
    if (status.getFinishedMs() != 0) {
      json.put("lastBackupAt", Views.time(status.getFinishedMs()));
    }
    String error = backups.error();
    if (policy.getArchive()) {
      try {
        new BackupCatalog(BackupNodes.forRequest(call.term())).find(status.getNewest(), 0)
            .ifPresent(
                found -> json.put("archivedUntil", Views.time(BackupCatalog.windowEndMs(found.backup()))));
      } catch (TaskFailure | StatusRuntimeException e) {
        error = String.valueOf(e.getMessage());
      }
    }
    call.answer(200, error.isEmpty() ? json : json.put("error", CallerViews.of(call).error(error)));
  }

  private void set(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    BackupPolicy policy = BackupPolicy.newBuilder().setEveryMs(intervalMs(body.optionalText("every")))
        .setKeep(body.integer("keep", BackupAttachments.DEFAULT_POLICY.getKeep()))
        .setArchive(body.flag("archive", false)).build();
    body.end();
    if (policy.getKeep() < 1 || policy.getKeep() > MAX_KEEP) {
      throw ApiError.badRequest("invalid_field", "keep must be from 1 to " + MAX_KEEP, "");
    }
    SelfService.checkBackupPolicy(call.caller(), policy);
    TableRecord table = BackupsApi.readyTable(call);
    if (policy.getArchive() && table.isServerless()) {
      throw ApiError.badRequest("invalid_field", "archive is for classic tables only",
          "a serverless table keeps its history for its retention; branch it to go back in time");
    }
    BackupsApi.requireCatalog(call);
    store(call, table, policy);
  }

  private static long intervalMs(@Nullable String every) {
    if (every == null || every.equalsIgnoreCase("never")) {
      return 0;
    }
    long ms = Durations.fieldMs("every", every);
    if (ms != 0 && (ms < MIN_INTERVAL.toMillis() || ms > MAX_INTERVAL.toMillis())) {
      throw ApiError.badRequest("invalid_field", "every must be from 1s to 366d, or never", "");
    }
    return ms;
  }

  private void remove(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseBody();
    TableRecord table = BackupsApi.readyTable(call);
    store(call, table,
        new TableBackups(call.term(), table.id()).policy().toBuilder().clearEveryMs().clearArchive().build());
  }

  /** The policy shares its version with the status, which a backup may change at any time. */
  private void store(Call call, TableRecord table, BackupPolicy policy) throws InterruptedException {
    for (int attempt = 1;; attempt++) {
      try {
        StateChanges.decide(call, new TableBackups(call.term(), table.id()).policyRequest(policy));
        break;
      } catch (ApiError refused) {
        if (attempt == MAX_ATTEMPTS || !refused.code().equals(AttachmentChanges.CONFLICT)) {
          throw refused;
        }
      }
    }
    show(call);
  }
}
