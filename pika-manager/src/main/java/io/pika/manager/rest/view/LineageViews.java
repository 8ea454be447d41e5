package io.pika.manager.rest.view;

import io.pika.core.model.TableState;
import io.pika.manager.rest.body.TableBody;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.rules.TenantTables;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The JSON of a table's origin and of its branch tree. A dropped table is known only from the lineage of its branches. */
public final class LineageViews {
  private static final int NO_PARENT = -1;

  private LineageViews() {}

  static TableBody.Lineage lineage(ClusterState state, Lineage lineage) {
    boolean branch = lineage.kind() == Lineage.Kind.BRANCH;
    Optional<TableRecord> source = branch ? live(state, lineage.sourceId()) : Optional.empty();
    return new TableBody.Lineage(Views.word(lineage.kind()),
        source.map(TableRecord::name).orElse(lineage.sourceName()), branch ? lineage.sourceId() : null,
        branch ? source.isEmpty() : null, Views.timeUnlessZero(lineage.atMs()),
        branch ? Views.timeUnlessZero(lineage.expiresAtMs()) : null, lineage.replaced() ? true : null);
  }

  /** The tree that contains a table, parents first. Only a replaced state has a lower id than its parent, and needs another pass. */
  public static List<TableBody.Branch> family(CallerViews views, TableRecord member) {
    ClusterState state = views.term().state();
    TableRecord oldest = member;
    Optional<TableRecord> parent = live(state, parentId(oldest));
    while (parent.isPresent()) {
      oldest = parent.get();
      parent = live(state, parentId(oldest));
    }
    int rootId = parentId(oldest) == NO_PARENT ? oldest.id() : parentId(oldest);
    List<TableBody.Branch> tables = new ArrayList<>();
    tables.add(rootId == oldest.id()
        ? node(views, oldest)
        : new TableBody.Branch(views.tableId(rootId),
            views.caller().visibleName(lineageOf(oldest).sourceName()),
            true, null, null, null, null));
    Set<Integer> ids = new HashSet<>(Set.of(rootId));
    for (int found = 0; found < ids.size();) {
      found = ids.size();
      for (TableRecord table : TenantTables.live(state, member.tenant())) {
        if (ids.contains(parentId(table)) && ids.add(table.id())) {
          tables.add(node(views, table));
        }
      }
    }
    return tables;
  }

  public static List<TableBody.Branch> children(CallerViews views, TableRecord parent) {
    return TenantTables.live(views.term().state(), parent.tenant()).stream()
        .filter(table -> parentId(table) == parent.id()).sorted(Comparator.comparing(TableRecord::name))
        .map(table -> node(views, table)).toList();
  }

  private static TableBody.Branch node(CallerViews views, TableRecord table) {
    boolean root = parentId(table) == NO_PARENT;
    long atMs = root || lineageOf(table).atMs() == 0 ? table.createdAtMs() : lineageOf(table).atMs();
    return new TableBody.Branch(views.tableId(table.id()), views.caller().visibleName(table.name()), false,
        Views.word(table.state()), Views.time(table.createdAtMs()),
        root ? null : views.tableId(parentId(table)), root ? null : Views.time(atMs));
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
