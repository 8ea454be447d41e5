package io.pika.manager.rest.backup;

import io.grpc.StatusRuntimeException;
import io.pika.core.model.FeatureLevel;
import io.pika.manager.control.Term;
import io.pika.manager.jobs.backup.StoreMarking;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.DeploymentRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Lets an operator replace a lost object store. */
public final class ObjectStoreApi {
  private static final Duration TOPOLOGY_WAIT = Duration.ofSeconds(2);

  public List<Route> routes() {
    return List.of(Route.post("/api/v1/object-store/accept", Role.ADMIN, ObjectStoreApi::accept));
  }

  private static void accept(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseFields();
    Term term = call.term();
    int level = term.state().config().featureLevel();
    if (level < FeatureLevel.SAFEGUARDS) {
      throw new ApiError(409, "upgrade_not_finalized", "the object store's marker needs feature level "
          + FeatureLevel.SAFEGUARDS + "; this cluster is at level " + level,
          "upgrade every manager and node, then run ./pika upgrade finalize");
    }
    Optional<String> storeId = markReplacement(term);
    if (storeId.isPresent()) {
      StateChanges.decide(call, new DeploymentRequest.AcceptObjectStore(storeId.get()));
      term.awaitNodes(term.state().counters().topologyVersion(), TOPOLOGY_WAIT);
    }
    call.answer(200,
        Call.object().put("storeId", term.state().config().objectStoreId()).put("changed",
            storeId.isPresent()));
  }

  private static Optional<String> markReplacement(Term term) throws InterruptedException {
    try {
      return StoreMarking.markReplacement(term);
    } catch (StatusRuntimeException e) {
      throw new ApiError(503, "storage_unavailable", NodeChannels.describe(e),
          "nothing was changed; check the nodes and the object store");
    }
  }
}
