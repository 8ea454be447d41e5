package io.pika.manager.rest.node;

import io.pika.core.model.SlotRange;
import io.pika.manager.control.Activities;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.Term;
import io.pika.manager.plan.Draining;
import io.pika.manager.plan.Moves;
import io.pika.manager.plan.Placement;
import io.pika.manager.plan.Placement.Candidate;
import io.pika.manager.plan.Rebalancing;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.rest.job.JobsApi;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.rest.view.Views;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import io.pika.manager.state.text.Plural;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Slots get other nodes, by an operator's choice or the planner's. Each shows its plan first, with {@code dry-run}. */
public final class MovesApi {
  static final String DRY_RUN = "dry-run";

  public List<Route> routes() {
    return List.of(Route.post("/api/v1/moves", Role.OPERATOR, MovesApi::move),
        Route.post("/api/v1/rebalance", Role.OPERATOR, MovesApi::rebalance),
        Route.post("/api/v1/nodes/{node}/drain", Role.OPERATOR, MovesApi::drain),
        Route.post("/api/v1/nodes/{node}/replace", Role.ADMIN, MovesApi::replace),
        Route.post("/api/v1/nodes/{node}/undrain", Role.OPERATOR, MovesApi::undrain),
        Route.post("/api/v1/jobs/{job}/pause", Role.OPERATOR, call -> hold(call, Request.Hold.PAUSE)),
        Route.post("/api/v1/jobs/{job}/resume", Role.OPERATOR, call -> hold(call, Request.Hold.RESUME)),
        Route.post("/api/v1/jobs/{job}/cancel", Role.OPERATOR, call -> hold(call, Request.Hold.CANCEL))
            .forTenants());
  }

  private static void move(Call call) throws InterruptedException {
    call.allowQuery("wait", DRY_RUN);
    JsonFields body = call.body();
    TableRecord table = Lookup.requireClassic(Lookup.table(call.term(), body.text("table")));
    Spans slots = Spans.of(body.optionalText("slots"), table.slots());
    int source = body.integer("from", 0);
    int target = body.integer("to", 0);
    body.end();
    Origin origin = StateChanges.origin(call,
        "move " + table.id() + " " + slots + " " + source + " " + target);
    if (StateChanges.answerRepeated(call, origin)) {
      return;
    }
    node(call, target);
    checkNoneIsOnItsWay(call.term(), table, slots, source, target);
    List<Move> moves = Moves.chosen(table, slots::includes, source, target);
    if (call.flag(DRY_RUN)) {
      call.answer(200, plan(call.term(), moves));
      return;
    }
    if (moves.isEmpty()) {
      throw new ApiError(409, "nothing_to_move",
          "nothing to move: node " + target + " already has these slots, or the source node has none of them",
          "./pika slot list " + table.name() + " shows where the slots are");
    }
    StateChanges.carryOut(call,
        new JobRequest.MoveSlots(JobKind.MOVE_SLOTS, table.id(), table.name(), moves, origin));
  }

  /** Else some would come and others go: the other job takes along what it has not handed over yet. */
  private static void checkNoneIsOnItsWay(Term term, TableRecord table, Spans slots, int source,
      int target) {
    for (JobRecord job : term.state().jobs()) {
      SlotRange piece = Moves.onTheirWay(table, slots::includes, source, target, job);
      if (piece != null) {
        throw new ApiError(409, "slots_on_their_way",
            "job " + job.id() + " is already moving slots " + piece.from() + "-" + piece.to() + " of "
                + table.name()
                + " to another node",
            "wait for it to finish, or cancel it: ./pika job cancel " + job.id());
      }
    }
  }

  private static void rebalance(Call call) throws InterruptedException {
    call.allowQuery("wait", DRY_RUN);
    JsonFields body = call.body();
    List<String> names = body.texts("tables", List.of());
    body.end();
    Term term = call.term();
    Collection<TableRecord> tables = names.isEmpty()
        ? term.state().tables().values()
        : names.stream().map(name -> Lookup.table(call.term(), name)).map(Lookup::requireClassic)
            .toList();
    List<Move> moves = Rebalancing.plan(tables, candidates(term), table -> slotBytes(term, table));
    if (call.flag(DRY_RUN)) {
      call.answer(200, plan(term, moves));
      return;
    }
    StateChanges.carryOut(call, new JobRequest.MoveSlots(JobKind.REBALANCE, 0,
        names.isEmpty() ? "all tables" : names.size() == 1 ? names.getFirst() : names.size() + " tables",
        moves,
        StateChanges.origin(call, "rebalance " + names)));
  }

  private static void drain(Call call) throws InterruptedException {
    call.allowQuery("wait", DRY_RUN);
    call.refuseFields();
    Term term = call.term();
    NodeRecord node = node(call, call.path("node"));
    List<Move> moves = Draining.plan(term.state().tables().values(), candidates(term), node.id(), 0);
    if (call.flag(DRY_RUN)) {
      call.answer(200, plan(term, moves));
      return;
    }
    StateChanges.carryOut(call,
        new JobRequest.DrainNode(node.id(), moves, StateChanges.origin(call, "drain node " + node.id())));
  }

  /** As the removal of a node, it is for administrators. */
  private static void replace(Call call) throws InterruptedException {
    call.allowQuery("wait", DRY_RUN);
    JsonFields body = call.body();
    int by = body.integer("by", 0);
    boolean fewerZones = body.flag("fewerZones", false);
    body.end();
    Origin origin = StateChanges.origin(call, "replace node " + call.path("node") + " by " + by);
    if (StateChanges.answerRepeated(call, origin)) {
      return;
    }
    Term term = call.term();
    NodeRecord node = node(call, call.path("node"));
    NodeRecord successor = node(call, by);
    List<Move> moves = Draining.plan(term.state().tables().values(), candidates(term), node.id(), by);
    if (!fewerZones) {
      checkZones(term, node, successor);
    }
    checkSuccessor(term, successor, moves);
    if (call.flag(DRY_RUN)) {
      call.answer(200, plan(term, moves));
      return;
    }
    StateChanges.carryOut(call, new JobRequest.ReplaceNode(node.id(), by, moves, origin));
  }

  private static void checkZones(Term term, NodeRecord node, NodeRecord successor) {
    int slots = Draining.slotsInFewerZones(term.state().tables().values(), id -> {
      NodeRecord known = term.state().node(id);
      return known == null ? "" : known.info().zone();
    }, node.id(), successor.id());
    if (slots > 0) {
      throw new ApiError(409, "fewer_zones",
          Plural.of(slots, "slot") + " would have replicas in fewer zones: node " + successor.id()
              + " is in zone "
              + successor.info().zone() + ", node " + node.id() + " in " + node.info().zone(),
          "choose a node in the same zone, or accept this with --fewer-zones");
    }
  }

  private static void checkSuccessor(Term term, NodeRecord successor, List<Move> moves) {
    if (!term.reports().of(successor.id()).isAlive()) {
      throw new ApiError(409, "node_silent", "node " + successor.id() + " is not alive", "start it first");
    }
    NodeReports.Report report = term.reports().report(successor.id());
    long free = report == null ? 0 : report.heartbeat().getDiskFreeBytes();
    long needed = moves.stream().filter(move -> move.target() == successor.id())
        .mapToLong(move -> bytes(term, move)).sum();
    if (free > 0 && needed > free) {
      throw new ApiError(409, "disk_too_small", "node " + successor.id() + " has " + (free >> 20)
          + " MB free, but needs " + (needed >> 20) + " MB",
          "add disk space, or drain the old node instead");
    }
  }

  /** About; 0 where only the leadership goes. */
  private static long bytes(Term term, Move move) {
    TableRecord table = term.state().table(move.table());
    return table == null || move.part() != Move.Part.REPLICA ? 0 : slotBytes(term, table) * move.slots();
  }

  private static void undrain(Call call) throws InterruptedException {
    call.allowQuery();
    call.refuseFields();
    NodeRecord node = node(call, call.path("node"));
    StateChanges.decide(call, new Request.UndrainNode(node.id()));
    call.answer(200, Views.node(call.term(), node(call, call.path("node"))));
  }

  private static void hold(Call call, Request.Hold hold) throws InterruptedException {
    call.allowQuery("wait");
    call.refuseFields();
    long job = JobsApi.idInPath(call);
    StateChanges.awaitJob(call, StateChanges.decide(call, new Request.HoldJob(job, hold)));
  }

  private static List<Candidate> candidates(Term term) {
    return Placement.candidates(term.state(), term.reports()::of);
  }

  /** About; 0 while no leader has counted. */
  private static long slotBytes(Term term, TableRecord table) {
    Activities.Size size = term.reports().activities().size(table);
    return size == null ? 0 : size.bytes() / table.slots();
  }

  static NodeRecord node(Call call, String id) {
    return node(call, id.matches("\\d{1,9}") ? Integer.parseInt(id) : -1);
  }

  private static NodeRecord node(Call call, int id) {
    NodeRecord node = call.term().state().node(id);
    if (node == null) {
      throw new ApiError(404, "node_not_found",
          id <= 0 ? "a numeric node id is required" : "there is no node " + id,
          "./pika node list shows the node ids");
    }
    return node;
  }

  /** What would go where, and what each node has before and after. */
  static ObjectNode plan(Term term, List<Move> moves) {
    ObjectNode json = Call.object();
    ArrayNode list = json.putArray("moves");
    Map<Integer, Integer> led = new TreeMap<>();
    Map<Integer, Integer> held = new TreeMap<>();
    long slots = 0;
    long bytes = 0;
    for (Move move : moves) {
      TableRecord table = term.state().table(move.table());
      if (table == null) {
        continue;
      }
      int leading = move.pieces(table).stream().filter(piece -> piece.leader() == move.source())
          .mapToInt(piece -> piece.slots()).sum();
      long size = bytes(term, move);
      list.addObject().put("table", table.name()).put("from", move.from()).put("to", move.to())
          .put("source", move.source()).put("target", move.target()).put("part", Views.word(move.part()))
          .put("leader", leading > 0).put("bytes", size);
      led.merge(move.source(), -leading, Integer::sum);
      led.merge(move.target(), leading, Integer::sum);
      int copies = move.part() == Move.Part.REPLICA ? move.slots() : 0;
      held.merge(move.source(), -copies, Integer::sum);
      held.merge(move.target(), copies, Integer::sum);
      slots += move.slots();
      bytes += size;
    }
    json.put("slots", slots).put("bytes", bytes);
    Views.putNodeChanges(term, json, led, held);
    return json;
  }

  /** Some of a table's slots, as {@code 0-21,40}. */
  private record Spans(String text, List<int[]> spans) {
    static Spans of(@Nullable String text, int slots) {
      if (text == null || text.isBlank()) {
        return new Spans("all", List.of(new int[]{0, slots - 1}));
      }
      List<int[]> spans = new ArrayList<>();
      for (String part : text.split(",", -1)) {
        String[] ends = part.strip().split("-", -1);
        boolean numbers = ends.length <= 2 && List.of(ends).stream().allMatch(end -> end.matches("\\d{1,5}"));
        int from = numbers ? Integer.parseInt(ends[0]) : -1;
        int to = numbers ? Integer.parseInt(ends[ends.length - 1]) : -1;
        if (from < 0 || to < from || to >= slots) {
          throw ApiError.badRequest("invalid_slots",
              "the slots " + Call.printable(text) + " are not in the table",
              "use comma-separated ranges, such as 0-21,40; the highest slot is " + (slots - 1));
        }
        spans.add(new int[]{from, to});
      }
      return new Spans(text, spans);
    }

    boolean includes(int slot) {
      return spans.stream().anyMatch(span -> span[0] <= slot && slot <= span[1]);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
