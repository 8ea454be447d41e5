package io.pika.manager.rest.node;

import com.google.protobuf.ByteString;
import io.pika.core.model.NodeRole;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.SlowCommand;
import io.pika.core.rpc.SlowLogOrder;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Pages;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.time.Instant;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Nodes: how they are, and how one that will not come back is removed. */
public final class NodesApi {
  private static final int USUAL_COMMANDS = 100;
  private static final int MOST_COMMANDS = 1000;
  private static final String NODE = "/api/v1/nodes/{node}";

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/nodes", Role.VIEWER, NodesApi::list),
        Route.get(NODE, Role.VIEWER, NodesApi::show),
        Route.get(NODE + "/slow-log", Role.OPERATOR, NodesApi::slowLog),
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

  /** What clients sent is theirs: a viewer does not see it. */
  private static void slowLog(Call call) throws InterruptedException {
    call.allowQuery("limit");
    int limit = call.query("limit", USUAL_COMMANDS, 1, MOST_COMMANDS);
    int node = find(call).id();
    OrderAnswer answer = NodeQueries.one(call.term(), node,
        Order.newBuilder().setSlowLog(SlowLogOrder.newBuilder().setLimit(limit)).build());
    ObjectNode json = Call.object();
    ArrayNode entries = json.putArray("entries");
    for (SlowCommand command : answer.getSlowLog().getCommandsList()) {
      TableRecord table = call.term().state().table(command.getTable());
      List<String> words = command.getArgumentsList().stream().map(ByteString::toByteArray)
          .map(Printable::text)
          .toList();
      ObjectNode entry = entries.addObject().put("id", command.getId())
          .put("at", Instant.ofEpochMilli(command.getAtMs()).toString()).put("micros", command.getMicros())
          .put("table", table == null ? "" : table.name()).put("client", command.getClient())
          .put("command", words.isEmpty() ? "" : words.getFirst());
      words.stream().skip(1).forEach(entry.putArray("arguments")::add);
    }
    call.answer(200, json);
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
        new Request.RemoveNode(node.id(), force ? Request.Loss.ACCEPTED : Request.Loss.REFUSED,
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
