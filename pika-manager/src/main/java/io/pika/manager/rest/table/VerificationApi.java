package io.pika.manager.rest.table;

import io.pika.core.model.SlotRange;
import io.pika.core.rpc.ComparedSlots;
import io.pika.core.rpc.ComparisonResult;
import io.pika.core.rpc.TableReplicas;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.Term;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.Route;
import io.pika.manager.rest.input.Lookup;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.rules.RaftTables;
import io.pika.manager.state.table.TableRecord;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Whether the replicas of a table have the same contents, as its leaders find when they are asked to compare them. */
public final class VerificationApi {
  private static final String VERIFICATION = "/api/v1/tables/{table}/verification";
  /** Ranges that an answer names; the counts are of all. */
  private static final int MOST_NAMED = 1_000;

  private final LongSupplier nowMs;

  public VerificationApi(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  public List<Route> routes() {
    return List.of(Route.get(VERIFICATION, Role.VIEWER, VerificationApi::show),
        Route.post(VERIFICATION, Role.OPERATOR, this::begin));
  }

  private void begin(Call call) {
    call.allowQuery();
    call.refuseFields();
    TableRecord table = Lookup.requireClassic(Lookup.table(call));
    if (table.replication().isRaft()) {
      throw ApiError.of(RaftTables.unsupported("replica verification", ""));
    }
    if (table.ranges().stream().noneMatch(SlotRange::isReplicated)) {
      throw new ApiError(409, "one_replica", "table " + table.name() + " has only one replica of each slot",
          "there is nothing to compare; PUT .../replication adds replicas");
    }
    call.term().reports().comparisons().order(table.id(), nowMs.getAsLong());
    call.answer(200, view(call.term(), table));
  }

  private static void show(Call call) {
    call.allowQuery();
    TableRecord table = Lookup.table(call);
    if (call.term().reports().comparisons().number(table.id()) == null) {
      throw new ApiError(404, "no_verification",
          "no verification of table " + table.name() + " was started in the last hour under this leader",
          "start one with POST");
    }
    call.answer(200, view(call.term(), table));
  }

  private static ObjectNode view(Term term, TableRecord table) {
    Map<ComparisonResult, Integer> counts = new EnumMap<>(ComparisonResult.class);
    ObjectNode json = Call.object().put("table", table.name()).put("tableId", table.id());
    ArrayNode others = Call.object().putArray("others");
    for (SlotRange range : table.ranges()) {
      range.replicas().stream().filter(node -> node != range.leader())
          .forEach(node -> add(results(term, table, range), range, node, counts, others));
    }
    int replicas = counts.values().stream().mapToInt(Integer::intValue).sum();
    json.put("replicas", replicas).put("equal", counts.getOrDefault(ComparisonResult.COMPARISON_EQUAL, 0))
        .put("different", counts.getOrDefault(ComparisonResult.COMPARISON_DIFFERENT, 0));
    json.set("others", others);
    return json;
  }

  /** What the leader has found by the newest order; nothing if it does not know of that one yet. */
  private static List<ComparedSlots> results(Term term, TableRecord table, SlotRange range) {
    Long order = term.reports().comparisons().number(table.id());
    NodeReports.Report leader = term.reports().report(range.leader());
    return leader == null || order == null
        ? List.of()
        : leader.heartbeat().getReplicasList().stream()
            .filter(each -> each.getTable() == table.id() && each.getCompared().getOrder() == order)
            .map(TableReplicas::getCompared).flatMap(each -> each.getSlotsList().stream()).toList();
  }

  private static void add(List<ComparedSlots> results, SlotRange range, int node,
      Map<ComparisonResult, Integer> counts, ArrayNode others) {
    int known = 0;
    for (ComparedSlots each : results) {
      int from = Math.max(each.getFrom(), range.from());
      int to = Math.min(each.getTo(), range.to());
      if (each.getNode() == node && from <= to) {
        known += to - from + 1;
        counts.merge(each.getResult(), to - from + 1, Integer::sum);
        name(range, from, to, node, each.getResult(), others);
      }
    }
    if (known == 0) {
      counts.merge(ComparisonResult.COMPARISON_WAITS, range.to() - range.from() + 1, Integer::sum);
      name(range, range.from(), range.to(), node, ComparisonResult.COMPARISON_WAITS, others);
    }
  }

  private static void name(SlotRange range, int from, int to, int node, ComparisonResult result,
      ArrayNode others) {
    if (result != ComparisonResult.COMPARISON_EQUAL && others.size() < MOST_NAMED) {
      others.addObject().put("from", from).put("to", to).put("leader", range.leader()).put("node", node)
          .put("result", word(result));
    }
  }

  private static String word(ComparisonResult result) {
    return result.name().replaceFirst("COMPARISON_", "").toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
