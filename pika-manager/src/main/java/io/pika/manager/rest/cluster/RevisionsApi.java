package io.pika.manager.rest.cluster;

import io.pika.manager.control.ServerlessControl;
import io.pika.manager.monitoring.status.RolloutStatus;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.cluster.Rollout;
import io.pika.manager.state.request.DeploymentRequest;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Compute revisions and their rollout. Every route answers with the whole status. */
public final class RevisionsApi {
  private static final String ALL = "/api/v1/revisions";
  private static final String ONE = ALL + "/{revision}";

  public List<Route> routes() {
    return List.of(Route.get(ALL, Role.VIEWER, RevisionsApi::show),
        Route.post(ALL, Role.ADMIN, RevisionsApi::add),
        Route.delete(ONE, Role.ADMIN, RevisionsApi::remove),
        Route.post(ONE + "/rollout", Role.ADMIN, RevisionsApi::rollOut),
        Route.post(ONE + "/rollback", Role.ADMIN, RevisionsApi::rollBack));
  }

  private static void add(Call call) throws InterruptedException {
    JsonFields body = call.body();
    Rollout.Revision revision = new Rollout.Revision(body.text("name"), textOrEmpty(body, "image"));
    body.end();
    change(call, new DeploymentRequest.AddRevision(revision));
  }

  private static void remove(Call call) throws InterruptedException {
    call.refuseBody();
    change(call, new DeploymentRequest.RemoveRevision(call.path("revision")));
  }

  private static void rollOut(Call call) throws InterruptedException {
    JsonFields body = call.body();
    Rollout.Rule rule = new Rollout.Rule(call.path("revision"), (int) body.nonNegative("percent", 100),
        textOrEmpty(body, "region"), textOrEmpty(body, "tenantPrefix"));
    body.end();
    change(call, new DeploymentRequest.RollOut(rule));
  }

  private static void rollBack(Call call) throws InterruptedException {
    call.refuseFields();
    change(call, new DeploymentRequest.RollBack(call.path("revision")));
  }

  private static String textOrEmpty(JsonFields body, String name) {
    return Objects.requireNonNullElse(body.optionalText(name), "");
  }

  private static void change(Call call, DeploymentRequest request) throws InterruptedException {
    call.allowQuery();
    StateChanges.decide(call, request);
    show(call);
  }

  private static void show(Call call) {
    call.allowQuery();
    StateView state = call.term().state();
    Rollout rollout = state.cluster().rollout();
    RolloutStatus status = RolloutStatus.of(state);
    ServerlessControl.Pool pool = call.term().serverless().pool();
    ObjectNode json = Call.object().put("region", state.config().regions().local())
        .put("tables", status.tables()).put("pending", status.pending()).put("error", pool.error());
    ArrayNode revisions = json.putArray("revisions");
    for (Rollout.Revision revision : rollout.all()) {
      List<Integer> nodes = state.nodes().stream().filter(node -> Revisions.of(node).equals(revision.name()))
          .map(NodeRecord::id).toList();
      revisions.addObject().put("name", revision.name()).put("image", revision.image())
          .put("idleNodes", nodes.stream().filter(pool.idle()::contains).count())
          .put("activeNodes",
              state.assignedNodes().stream().map(NodeRecord::id).filter(nodes::contains).count())
          .put("tables", status.running().getOrDefault(revision.name(), 0))
          .put("wantedTables", status.wanted().getOrDefault(revision.name(), 0));
    }
    json.set("rules", Call.JSON.valueToTree(rollout.rules()));
    call.answer(200, json);
  }
}
