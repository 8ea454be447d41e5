package io.pika.core.topology;

import io.pika.core.model.RaftGroup;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The leaders that raft groups have announced. They override the manager's record of an earlier term. Guarded by the topology. */
final class RaftLeaders {
  private final Map<RaftGroup, Leader> leaders = new HashMap<>();

  private record Leader(long term, int node) {}

  /** Returns the tables that change. Forgets the groups that no table uses. */
  List<Table> learn(RaftGroup group, long term, int node, Collection<Table> replicated) {
    Leader known = leaders.get(group);
    if (!group.members().contains(node) || (known != null && known.term >= term)) {
      return List.of();
    }
    List<Table> tables = replicated.stream().filter(Table::isRaft).toList();
    leaders.put(group, new Leader(term, node));
    leaders.keySet().retainAll(tables.stream().flatMap(table -> table.ranges().stream())
        .flatMap(range -> range.asRaft().groups().stream()).collect(Collectors.toSet()));
    return tables.stream().filter(table -> !applyTo(table).equals(table)).map(this::applyTo).toList();
  }

  Table applyTo(Table table) {
    return table.isRaft() ? table.withRanges(table.ranges().stream().map(this::applyTo).toList()) : table;
  }

  private SlotRange applyTo(SlotRange range) {
    Leader leader = leaders.get(range.asRaft().group());
    return leader == null ? range : range.ledInTerm(leader.term, leader.node);
  }
}
