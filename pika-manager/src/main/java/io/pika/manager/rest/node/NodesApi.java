package io.pika.manager.rest.node;

import io.pika.core.model.NodeRole;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Pages;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import java.util.List;

/** Nodes: how they are, and how one that will not come back is removed. */
public final class NodesApi {
  private static final String NODE = "/api/v1/nodes/{node}";

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/nodes", Role.VIEWER, NodesApi::list),
        Route.get(NODE, Role.VIEWER, NodesApi::show),
        Route.delete(NODE, Role.ADMIN, NodesApi::remove));
  }

  private static void list(Call call) {
    Pages.byId(call, "nodes", call.term().state().nodes(), NodeRecord::id,
        node -> Views.node(call.term(), node));
  }

  private static void show(Call call) {
    call.allowQuery();
    call.answer(200, Views.node(call.term(), find(call)));
  }

  private static void remove(Call call) throws InterruptedException {
    call.allowQuery("force", "wait");
    call.refuseBody();
    boolean force = call.flag("force");
    Origin origin = StateChanges.origin(call, "remove node " + call.path("node") + (force ? " force" : ""));
    if (StateChanges.answerRepeated(call, origin)) {
      return;
    }
    NodeRecord node = find(call);
    if (!node.has(NodeRole.COMPUTE) && call.term().reports().of(node.id()).isAlive()) {
      throw new ApiError(409, "node_alive", node.label() + " is alive at " + node.info().host() + ":"
          + node.info().clientPort(), "stop its process first, and wait for its lease to expire");
    }
    StateChanges.carryOut(call,
        new JobRequest.RemoveNode(node.id(), force ? Request.Loss.ACCEPTED : Request.Loss.REFUSED,
            StateChanges.origin(call, "remove node " + node.id() + (force ? " force" : ""))));
  }

  static NodeRecord find(Call call) {
    String id = call.path("node");
    NodeRecord node = id.matches("\\d{1,9}") ? call.term().state().node(Integer.parseInt(id)) : null;
    if (node == null) {
      throw new ApiError(404, "node_not_found", "there is no node " + Call.printable(id), "");
    }
    return node;
  }
}
