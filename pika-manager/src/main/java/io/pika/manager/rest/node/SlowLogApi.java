package io.pika.manager.rest.node;

import com.google.protobuf.ByteString;
import io.pika.core.model.NodeInfo;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.SlowCommand;
import io.pika.core.rpc.SlowLogOrder;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.table.TableRecord;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The slow commands of a node or a table. Their arguments are data, so viewers do not see them. */
public final class SlowLogApi {
  private static final int USUAL_COMMANDS = 100;
  private static final int MOST_COMMANDS = 1000;

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/nodes/{node}/slow-log", Role.OPERATOR, SlowLogApi::ofNode),
        Route.get("/api/v1/tables/{table}/slow-log", Role.OPERATOR, SlowLogApi::ofTable).forTenants());
  }

  private static void ofNode(Call call) throws InterruptedException {
    Order order = Order.newBuilder().setSlowLog(SlowLogOrder.newBuilder().setLimit(limit(call))).build();
    OrderAnswer answer = NodeQueries.one(call.term(), NodesApi.find(call).id(), order);
    ObjectNode json = Call.object();
    ArrayNode entries = json.putArray("entries");
    for (SlowCommand command : answer.getSlowLog().getCommandsList()) {
      TableRecord table = call.term().state().table(command.getTable());
      describe(entries.addObject().put("id", command.getId()).put("table", table == null ? "" : table.name()),
          command);
    }
    call.answer(200, json);
  }

  /** A command is timed by the node that its client is connected to. Older nodes answer for all tables. */
  private static void ofTable(Call call) throws InterruptedException {
    int limit = limit(call);
    int table = Lookup.table(call).id();
    NodeQueries.Answers answers = NodeQueries.all(call.term(),
        call.term().state().nodes().stream().map(NodeRecord::info).filter(NodeInfo::acceptsClients)
            .map(NodeInfo::id).toList(),
        Order.newBuilder().setSlowLog(SlowLogOrder.newBuilder().setLimit(limit).setTable(table)).build());
    ObjectNode json = Call.object();
    ArrayNode entries = json.putArray("entries");
    answers.byNode().values().stream().flatMap(answer -> answer.getSlowLog().getCommandsList().stream())
        .filter(command -> command.getTable() == table)
        .sorted(Comparator.comparingLong(SlowCommand::getAtMs).reversed()).limit(limit)
        .forEach(command -> describe(entries.addObject(), command));
    KeysApi.finish(call, json, answers.silent());
  }

  private static int limit(Call call) {
    call.allowQuery("limit");
    return call.query("limit", USUAL_COMMANDS, 1, MOST_COMMANDS);
  }

  private static void describe(ObjectNode entry, SlowCommand command) {
    List<String> words = command.getArgumentsList().stream().map(ByteString::toByteArray).map(Printable::text)
        .toList();
    entry.put("at", Instant.ofEpochMilli(command.getAtMs()).toString()).put("micros", command.getMicros())
        .put("client", command.getClient()).put("command", words.isEmpty() ? "" : words.getFirst());
    words.stream().skip(1).forEach(entry.putArray("arguments")::add);
  }
}
