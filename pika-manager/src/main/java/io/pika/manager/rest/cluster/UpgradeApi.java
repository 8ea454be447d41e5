package io.pika.manager.rest.cluster;

import io.pika.core.meta.MetadataException;
import io.pika.core.model.FeatureLevel;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.Refusal;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Shows and finalizes the cluster's {@link FeatureLevel}. */
public final class UpgradeApi {
  public List<Route> routes() {
    return List.of(Route.get("/api/v1/upgrade", Role.VIEWER, UpgradeApi::show),
        Route.post("/api/v1/upgrade/finalize", Role.ADMIN, UpgradeApi::finalizeLevel));
  }

  private static void show(Call call) {
    call.allowQuery();
    call.answer(200, view(call.term()));
  }

  private static void finalizeLevel(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseFields();
    StateChanges.decide(call, fromStore(call.term().upgrade()::request));
    call.answer(200, view(call.term()));
  }

  private static ObjectNode view(Term term) {
    int level = term.state().config().featureLevel();
    boolean finalized = level == FeatureLevel.MAX;
    String reason = finalized ? "" : fromStore(() -> message(term.upgrade().refusal()));
    ObjectNode json = Call.object().put("featureLevel", level).put("maxFeatureLevel", FeatureLevel.MAX)
        .put("finalized", finalized).put("canFinalize", !finalized && reason.isEmpty()).put("reason", reason);
    term.state().nodes().stream()
        .map(node -> Call.tree(Views.node(term, node))
            .retain("id", "name", "state", "softwareVersion", "featureLevel"))
        .forEach(json.putArray("nodes")::add);
    return json;
  }

  private static String message(@Nullable Refusal refusal) {
    return refusal == null ? "" : refusal.message();
  }

  /** The levels of the other managers are read from the metadata store. */
  private static <T> T fromStore(Supplier<T> read) {
    try {
      return read.get();
    } catch (MetadataException error) {
      throw new ApiError(503, "store_unavailable",
          "the manager cannot read its metadata: " + error.getMessage(),
          "nothing was changed; try again");
    }
  }
}
