package io.pika.manager.rest.serverless;

import io.pika.core.model.ReadConsistency;
import io.pika.core.model.TableState;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.ComputeField;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.ServerlessViews;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.ComputeRequest;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;

/** Moves a serverless table between compute nodes, and sets its compute class and the consistency of its readers. */
public final class LayoutApi {
  private static final String TABLE = "/api/v1/tables/{table}";

  public List<Route> routes() {
    return List.of(Route.post(TABLE + "/relocate", Role.OPERATOR, LayoutApi::relocate),
        Route.put(TABLE + "/compute", Role.OPERATOR, LayoutApi::setCompute),
        Route.put(TABLE + "/read-consistency", Role.OPERATOR, LayoutApi::setReadConsistency).forTenants());
  }

  private static void relocate(Call call) throws InterruptedException {
    call.allowQuery("wait");
    JsonFields body = call.body();
    int from = body.integer("from", 0);
    int to = body.integer("to", 0);
    body.end();
    Duration timeout = call.patience();
    TableRecord before = Lookup.table(call);
    int id = before.id();
    StateChanges.decide(call, new ServerlessRequest.Relocate(id, from, to, "requested by an operator"));
    TableRecord table = ServerlessApi.await(call, id, LayoutApi::isOver, timeout);
    if (!isOver(table)) {
      ServerlessApi.answer(call, table, ServerlessViews.isRelocating(table)
          ? call.term().serverless().layouts().waiting().getOrDefault(id,
              "waiting for the new node to take over")
          : ServerlessApi.progress(table));
      return;
    }
    // One of several writers may rightly get the range of another, so only a single source is checked.
    String failure = failure(table, from == 0 && before.ranges().size() == 1 ? before.computeNode() : from);
    if (!failure.isEmpty()) {
      throw new ApiError(409, "relocation_failed", "table " + table.name() + " " + failure, "");
    }
    ServerlessApi.answer(call, table, "");
  }

  /** A suspension or a lost writer also ends a move, before the table has left or serves again. */
  static boolean isOver(TableRecord table) {
    return table.state() == TableState.DROPPING
        || (!ServerlessViews.isRelocating(table) && ServerlessApi.isSettled(table));
  }

  /** What is wrong after a move; empty if nothing is. A source of 0 is not checked. */
  static String failure(TableRecord table, int source) {
    if (table.state() == TableState.DROPPING) {
      return "was dropped during the move";
    }
    String error = table.asServerless().activation().error();
    if (!error.isEmpty()) {
      return "did not open on its new node: " + error;
    }
    return source != 0 && (table.rangeOf(source).isPresent() || table.layout().reader(source).isPresent())
        ? "is on node " + source + " again"
        : "";
  }

  private static void setCompute(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    ComputeClass compute = ComputeField.required(body);
    body.end();
    int id = Lookup.table(call).id();
    ServerlessApi.change(call, id, new ComputeRequest.SetTableCompute(id, compute));
  }

  private static void setReadConsistency(Call call) throws InterruptedException {
    call.allowQuery();
    JsonFields body = call.body();
    ReadConsistency consistency = ReadConsistency.of(body.text("readConsistency"))
        .orElseThrow(() -> ApiError.badRequest("invalid_field",
            "readConsistency must be strong, session or eventual", ""));
    body.end();
    ServerlessApi.change(call,
        new ServerlessRequest.SetReadConsistency(Lookup.table(call).id(), consistency));
  }
}
