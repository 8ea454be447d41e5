package io.pika.manager.rest.backup;

import io.pika.manager.control.Term;
import io.pika.manager.jobs.objects.StorageObjects;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.metadatabackup.MetadataRecovery;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import tools.jackson.databind.node.ObjectNode;

/** Completes a recovery of tables from the lost cluster's metadata backup. For admins: it brings in that cluster's credentials. */
public final class MetadataRecoveryApi {
  private final NodeChannels channels;
  private final LongSupplier nowMs;

  public MetadataRecoveryApi(NodeChannels channels, LongSupplier nowMs) {
    this.channels = channels;
    this.nowMs = nowMs;
  }

  public List<Route> routes() {
    return List.of(Route.post("/api/v1/recovery/metadata", Role.ADMIN, this::recover));
  }

  private void recover(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    String cluster = body.text("cluster");
    body.end();
    Term term = call.term();
    if (!cluster.matches("[\\w-]{1,64}") || cluster.equals(term.state().cluster().clusterId())) {
      throw ApiError.badRequest("invalid_field", "cluster must be the id of another cluster", "");
    }
    MetadataRecovery.Backup backup = read(term, cluster);
    MetadataRecovery.Result result = new MetadataRecovery(backup.state(), term.state(),
        request -> StateChanges.decide(call, request))
        .run(term.serverless().sharing().hasDedicatedNodes()
            ? MetadataRecovery.Compute.ANY_CLASS
            : MetadataRecovery.Compute.SHARED_ONLY, nowMs.getAsLong());
    ObjectNode json = Call.object().put("cluster", cluster).put("backupAt", Views.time(backup.atMs()))
        .put("tenants", result.tenants()).put("tokens", result.tokens()).put("accounts", result.accounts());
    result.problems().forEach(json.putArray("problems")::add);
    call.answer(200, json);
  }

  private MetadataRecovery.Backup read(Term term, String cluster) {
    try {
      return MetadataRecovery.Backup
          .read(StorageObjects.of(term, channels).readingFrom(cluster), term.keyrings().masters())
          .orElseThrow(() -> new ApiError(404, "backup_not_found",
              "the object store has no metadata backup of cluster " + cluster, ""));
    } catch (IOException e) {
      String message = "cannot read the metadata backup of cluster " + cluster + ": " + e.getMessage();
      throw StorageObjects.isUnavailable(e)
          ? new ApiError(503, "storage_unavailable", message, "check the nodes and the object store")
          : new ApiError(409, "backup_unreadable", message, "");
    }
  }
}
