package io.pika.manager.rest.view;

import io.pika.core.model.TableState;
import io.pika.manager.rest.http.Call;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.rules.TenantTables;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON of a table's origin and of its branch tree. A dropped table is known only from the lineage of its branches. */
public final class LineageViews {
  private static final int NO_PARENT = -1;

  private LineageViews() {}

  static ObjectNode lineage(ClusterState state, Lineage lineage) {
    ObjectNode json = Call.object().put("kind", Views.word(lineage.kind())).put("source",
        lineage.sourceName());
    if (lineage.kind() == Lineage.Kind.BRANCH) {
      Optional<TableRecord> source = live(state, lineage.sourceId());
      json.put("sourceId", lineage.sourceId()).put("sourceDropped", source.isEmpty());
      source.ifPresent(table -> json.put("source", table.name()));
    }
    return lineage.atMs() == 0 ? json : json.put("at", Views.time(lineage.atMs()));
  }

  /** The tree that contains a table. A branch has a higher id than its parent, so one ascending pass finds all of it. */
  public static ArrayNode family(ClusterState state, TableRecord member) {
    TableRecord oldest = member;
    Optional<TableRecord> parent = live(state, parentId(oldest));
    while (parent.isPresent()) {
      oldest = parent.get();
      parent = live(state, parentId(oldest));
    }
    int rootId = parentId(oldest) == NO_PARENT ? oldest.id() : parentId(oldest);
    ArrayNode tables = Call.object().arrayNode().add(rootId == oldest.id()
        ? node(oldest)
        : Call.object().put("id", rootId).put("name", lineageOf(oldest).sourceName()).put("dropped", true));
    Set<Integer> ids = new HashSet<>(Set.of(rootId));
    for (TableRecord table : state.tablesOf(member.tenant())) {
      if (table.state() != TableState.DROPPING && ids.contains(parentId(table))) {
        ids.add(table.id());
        tables.add(node(table));
      }
    }
    return tables;
  }

  public static ArrayNode children(ClusterState state, TableRecord parent) {
    return Call.object().arrayNode().addAll(TenantTables.live(state, parent.tenant()).stream()
        .filter(table -> parentId(table) == parent.id()).sorted(Comparator.comparing(TableRecord::name))
        .map(LineageViews::node).toList());
  }

  private static ObjectNode node(TableRecord table) {
    ObjectNode json = Call.object().put("id", table.id()).put("name", table.name()).put("dropped", false)
        .put("state", Views.word(table.state())).put("createdAt", Views.time(table.createdAtMs()));
    if (parentId(table) != NO_PARENT) {
      long atMs = lineageOf(table).atMs();
      json.put("parentId", parentId(table)).put("at", Views.time(atMs == 0 ? table.createdAtMs() : atMs));
    }
    return json;
  }

  private static int parentId(TableRecord table) {
    Lineage lineage = table.details().lineage();
    return lineage != null && lineage.kind() == Lineage.Kind.BRANCH
        ? lineage.sourceId()
        : NO_PARENT;
  }

  private static Lineage lineageOf(TableRecord branch) {
    return Objects.requireNonNull(branch.details().lineage());
  }

  private static Optional<TableRecord> live(ClusterState state, int id) {
    return Optional.ofNullable(state.table(id)).filter(table -> table.state() != TableState.DROPPING);
  }
}
