package io.pika.manager.rest.node;

import io.pika.manager.control.Term;
import io.pika.manager.plan.Restarting;
import io.pika.manager.rest.cluster.ManagerProcess;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.access.AuditRecord;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import io.pika.manager.state.text.Plural;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Processes that end and are started again, by whoever looks after them: systemd, Docker, Kubernetes, the command line. */
public final class RestartApi {
  /** So that who asked has the answer before the server closes. */
  private static final Duration ANSWER_FIRST = Duration.ofMillis(200);

  private final ManagerProcess self;

  public RestartApi(ManagerProcess self) {
    this.self = self;
  }

  public List<Route> routes() {
    return List.of(Route.post("/api/v1/nodes/{node}/restart", Role.OPERATOR, RestartApi::node),
        Route.post("/api/v1/manager/restart", Role.ADMIN, this::manager));
  }

  private static void node(Call call) throws InterruptedException {
    call.allowQuery("wait", MovesApi.DRY_RUN);
    JsonFields body = call.body();
    boolean acceptPause = body.flag("acceptPause", false);
    body.end();
    Origin origin = StateChanges.origin(call, "restart node " + call.path("node"));
    if (StateChanges.answerRepeated(call, origin)) {
      return;
    }
    Term term = call.term();
    NodeRecord node = MovesApi.node(call, call.path("node"));
    Collection<TableRecord> tables = term.state().tables().values();
    Map<String, Integer> waiting = Restarting.waiting(tables, node.id());
    if (call.flag(MovesApi.DRY_RUN)) {
      ObjectNode plan = MovesApi.plan(term, Restarting.away(tables, term.reports()::of, node.id()));
      ArrayNode list = plan.putArray("waiting");
      waiting.forEach((table, slots) -> list.addObject().put("table", table).put("slots", slots));
      call.answer(200, plan);
      return;
    }
    if (!term.reports().of(node.id()).isAlive()) {
      throw new ApiError(409, "node_silent", "node " + node.id() + " is not alive", "start it");
    }
    if (!waiting.isEmpty() && !acceptPause) {
      throw new ApiError(409, "clients_would_wait", "restarting node " + node.id() + " would pause "
          + Plural.of(waiting.values().stream().mapToInt(Integer::intValue).sum(), "slot") + " of "
          + String.join(", ", waiting.keySet().stream().limit(5).toList()),
          "too few other replicas are available; accept the pause with --accept-pause");
    }
    StateChanges.carryOut(call, new JobRequest.RestartNode(node.id(), origin));
  }

  /** The one that leads, since no other knows who may ask for it; then the next one does. */
  private void manager(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseFields();
    StateChanges.decide(call, new Request.Note("restart-manager", self.url(), AuditRecord.DONE));
    Thread.ofVirtual().name("restart").start(() -> {
      try {
        Thread.sleep(ANSWER_FIRST);
      } catch (InterruptedException impossible) {
        Thread.currentThread().interrupt();
      }
      self.restart().run();
    });
    call.answer(202, Call.object().put("manager", self.url()));
  }
}
