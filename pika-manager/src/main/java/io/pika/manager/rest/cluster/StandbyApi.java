package io.pika.manager.rest.cluster;

import io.pika.core.model.RegionRole;
import io.pika.core.model.RegionRole.Kind;
import io.pika.manager.jobs.standby.StandbyRounds;
import io.pika.manager.jobs.standby.StandbyStatus;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.request.DeploymentRequest;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The routes of a standby region and its primary. See docs/standby.md. */
public record StandbyApi(StandbyRounds rounds, LongSupplier nowMs) {
  private static final String PATH = "/api/v1/standby";
  private static final Duration TOPOLOGY_WAIT = Duration.ofSeconds(2);
  private static final Duration CATCH_UP_WAIT = Duration.ofSeconds(15);
  private static final Duration FENCE_WAIT = Duration.ofSeconds(10);
  private static final int MAX_LISTED_TABLES = 100;

  public List<Route> routes() {
    return List.of(Route.get(PATH, Role.VIEWER, this::show),
        Route.post(PATH + "/enable", Role.ADMIN, call -> become(call, Kind.PRIMARY)),
        Route.post(PATH + "/fence", Role.ADMIN, this::fence),
        Route.post(PATH + "/disable", Role.ADMIN, call -> become(call, Kind.NONE)),
        Route.post(PATH + "/follow", Role.ADMIN, this::follow),
        Route.post(PATH + "/promote", Role.ADMIN, this::promote));
  }

  private void become(Call call, Kind kind) throws InterruptedException {
    call.refuseFields();
    set(call, kind == Kind.NONE ? RegionRole.NONE : new RegionRole(kind, "", nowMs.getAsLong()));
    show(call);
  }

  /** Nodes that the manager cannot reach may go on writing, so only {@code lossless} says that the fence holds. */
  private void fence(Call call) throws InterruptedException {
    call.refuseFields();
    set(call, new RegionRole(Kind.FENCED, "", nowMs.getAsLong()));
    rounds.awaitLossless(call.term(), FENCE_WAIT);
    show(call);
  }

  private void follow(Call call) throws InterruptedException {
    JsonFields body = call.body();
    String source = body.text("source").strip();
    body.end();
    set(call, new RegionRole(Kind.STANDBY, source, nowMs.getAsLong()));
    show(call);
  }

  /** Answers with what the standby had at that moment. */
  private void promote(Call call) throws InterruptedException {
    JsonFields body = call.body();
    boolean acceptsLoss = body.flag("acceptLoss", false);
    body.end();
    RegionRole role = call.term().state().config().role();
    if (role.kind() == Kind.STANDBY && !rounds.catchUp(CATCH_UP_WAIT)) {
      throw new ApiError(503, "standby_catching_up",
          "the standby is copying the last objects that have arrived, and checking its tables",
          "repeat the request");
    }
    StandbyStatus status = rounds.status(call.term());
    if (role.kind() == Kind.STANDBY && !status.lossless() && !acceptsLoss) {
      throw new ApiError(409, "writes_may_be_lost", loss(status),
          "fence the primary and wait; if it is lost, stop the bucket's replication and accept the loss");
    }
    set(call, new RegionRole(Kind.PROMOTED, role.source(), nowMs.getAsLong()));
    call.answer(200, view(call, status));
  }

  private static String loss(StandbyStatus status) {
    if (!status.unreadable().isEmpty()) {
      return "the standby cannot read " + status.unreadableNames()
          + ", and the objects for a repair have not arrived";
    }
    if (!status.error().isEmpty()) {
      return "the standby could not catch up: " + status.error();
    }
    return status.completeMs() == 0
        ? "the standby has not copied every table yet"
        : "writes after " + Views.time(status.completeMs()) + " may be missing";
  }

  private static void set(Call call, RegionRole role) throws InterruptedException {
    call.allowQuery();
    StateChanges.decide(call, new DeploymentRequest.SetRegionRole(role));
    call.term().awaitNodes(call.term().state().counters().topologyVersion(), TOPOLOGY_WAIT);
  }

  private void show(Call call) {
    call.allowQuery();
    call.answer(200, view(call, rounds.status(call.term())));
  }

  private ObjectNode view(Call call, StandbyStatus status) {
    RegionRole role = call.term().state().config().role();
    ObjectNode json = Call.object().put("role", role.kind().word())
        .put("clusterId", call.term().state().cluster().clusterId())
        .put("source", role.source()).put("readOnly", role.isReadOnly()).put("lossless", status.lossless())
        .put("tables", status.tables()).put("tablesBehind", status.behind().size())
        .put("tablesUnreadable", status.unreadable().size()).put("error", status.error());
    putTime(json, "checkpointAt", status.checkpointMs());
    putTime(json, "completeUntil", status.completeMs());
    if (status.completeMs() != 0) {
      json.put("lagMs", status.lagMs(nowMs.getAsLong()));
    }
    ArrayNode behind = json.putArray("behind");
    status.behind().stream().limit(MAX_LISTED_TABLES).forEach(
        table -> putTime(behind.addObject().put("table", table.table()).put("reason", table.reason()),
            "completeUntil", table.completeMs()));
    json.set("unreadable",
        Call.JSON.valueToTree(status.unreadable().stream().limit(MAX_LISTED_TABLES).toList()));
    return json;
  }

  private static void putTime(ObjectNode json, String field, long ms) {
    if (ms != 0) {
      json.put(field, Views.time(ms));
    }
  }
}
