package io.pika.manager.rest.table;

import io.pika.core.model.Acks;
import io.pika.core.model.RaftGroup;
import io.pika.core.model.SlotRange;
import io.pika.core.rpc.RaftMemberReport;
import io.pika.manager.plan.RaftReports;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.http.JsonFields;
import io.pika.manager.rest.http.Route;
import io.pika.manager.state.access.Role;
import io.pika.manager.state.rules.RaftTables;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The groups of raft tables, as their members last reported. */
public final class RaftApi {
  public static final int DEFAULT_REPLICAS = 3;
  private static final int MAX_NAMED_TABLES = 20;

  public List<Route> routes() {
    return List.of(Route.get("/api/v1/raft/groups", Role.VIEWER, RaftApi::list));
  }

  /** Reads {@code log}, {@code replicas} and {@code acks} of a new table. */
  static Replication replication(JsonFields body) {
    String acks = body.optionalText("acks");
    return switch (log(Objects.requireNonNullElse(body.optionalText("log"), "binlog"))) {
      case BINLOG -> new Replication(body.integer("replicas", 1), TablesApi.acks(acks));
      case RAFT -> new Replication(body.integer("replicas", DEFAULT_REPLICAS),
          acks == null ? Acks.MAJORITY : TablesApi.acks(acks), Replication.Log.RAFT);
    };
  }

  public static Replication.Log log(String word) {
    return switch (word) {
      case "binlog" -> Replication.Log.BINLOG;
      case "raft" -> Replication.Log.RAFT;
      default -> throw ApiError.badRequest("invalid_field", "log must be binlog or raft", "");
    };
  }

  private static void list(Call call) {
    call.allowQuery();
    RaftReports reports = call.term().controller().raftReports();
    List<TableRecord> tables = RaftTables.all(call.term().state());
    ObjectNode json = Call.object();
    ArrayNode groups = json.putArray("groups");
    for (RaftGroup group : RaftTables.groups(call.term().state())) {
      ObjectNode view = groups.addObject().put("id", group.id());
      Set<Integer> pending = describeTables(view, group, tables);
      describeMembers(view, group, reports, pending);
    }
    call.answer(200, json);
  }

  /** Returns the members that still copy slots. */
  private static Set<Integer> describeTables(ObjectNode view, RaftGroup group, List<TableRecord> tables) {
    Set<String> names = new TreeSet<>();
    Set<Integer> pending = new TreeSet<>();
    int slots = 0;
    for (TableRecord table : tables) {
      for (SlotRange range : table.ranges()) {
        if (range.asRaft().group().equals(group)) {
          names.add(table.name());
          pending.addAll(range.asRaft().pending());
          slots += range.slots();
        }
      }
    }
    view.put("slots", slots).put("tableCount", names.size());
    names.stream().limit(MAX_NAMED_TABLES).forEach(view.putArray("tables")::add);
    return pending;
  }

  private static void describeMembers(ObjectNode view, RaftGroup group, RaftReports reports,
      Set<Integer> pending) {
    RaftReports.Leader leader = reports.leader(group)
        .orElse(new RaftReports.Leader(0, RaftMemberReport.getDefaultInstance()));
    List<RaftMemberReport> all = group.members().stream().flatMap(node -> reports.of(group, node).stream())
        .toList();
    long commit = all.stream().mapToLong(RaftMemberReport::getCommitIndex).max().orElse(0);
    view.put("leader", leader.node())
        .put("term", all.stream().mapToLong(RaftMemberReport::getTerm).max().orElse(0))
        .put("commitIndex", commit);
    ArrayNode members = view.putArray("members");
    boolean healthy = true;
    for (int node : group.members()) {
      Optional<RaftMemberReport> report = reports.of(group, node);
      String error = report.map(RaftMemberReport::getError).orElse("");
      boolean inSync = (node == leader.node() || leader.report().getInSyncList().contains(node))
          && !pending.contains(node);
      ObjectNode member = members.addObject().put("node", node)
          .put("role", report.isEmpty() ? "unreachable" : node == leader.node() ? "leader" : "follower")
          .put("inSync", inSync).put("error", error);
      report
          .ifPresent(known -> member.put("term", known.getTerm()).put("appliedIndex", known.getAppliedIndex())
              .put("lag", Math.max(0, commit - known.getAppliedIndex())));
      healthy &= inSync && report.isPresent() && error.isEmpty();
    }
    view.put("state", leader.node() == 0 ? "unavailable" : healthy ? "healthy" : "degraded");
  }
}
