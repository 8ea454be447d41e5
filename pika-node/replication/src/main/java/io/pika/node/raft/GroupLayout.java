package io.pika.node.raft;

import io.pika.core.model.RaftGroup;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.topology.Topology;
import io.pika.node.log.LogSearch.Slot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one topology version gives a group.
 *
 * @param incoming ranges that are about to move to it
 */
record GroupLayout(long version, List<Part> parts, List<Part> incoming) {
  record Part(Table table, SlotRange range) {
    Stream<Slot> slots() {
      return IntStream.rangeClosed(range.from(), range.to()).mapToObj(slot -> new Slot(table.id(), slot));
    }
  }

  /** The groups of which a node is a member. The topology must not change meanwhile. */
  static Map<RaftGroup, GroupLayout> all(Topology topology, int node) {
    Map<RaftGroup, GroupLayout> layouts = new HashMap<>();
    for (Table table : topology.replicatedTables()) {
      for (SlotRange range : isLive(table) ? table.ranges() : List.<SlotRange>of()) {
        for (RaftGroup group : range.asRaft().groups()) {
          if (group.members().contains(node)) {
            GroupLayout layout = layouts.computeIfAbsent(group,
                _ -> new GroupLayout(topology.version(), new ArrayList<>(), new ArrayList<>()));
            (group.equals(range.asRaft().group()) ? layout.parts : layout.incoming)
                .add(new Part(table, range));
          }
        }
      }
    }
    return layouts;
  }

  /** Null unless the slot belongs to a raft table that is not being dropped. */
  static @Nullable SlotRange rangeOf(Topology topology, int table, int slot) {
    Table known = topology.table(table);
    return known != null && isLive(known) && slot < known.slots() ? known.range(slot) : null;
  }

  private static boolean isLive(Table table) {
    return table.isRaft() && table.state() != TableState.DROPPING;
  }

  Stream<Slot> slots() {
    return parts.stream().flatMap(Part::slots);
  }

  /** Closed for a move. */
  List<Slot> leavingSlots() {
    return parts.stream().filter(part -> part.range.asRaft().closed()).flatMap(Part::slots).toList();
  }

  /** Closed for a move or a split. */
  List<Slot> closedSlots() {
    return Stream.concat(leavingSlots().stream(), parts.stream().filter(part -> part.table.coming() > 0)
        .flatMap(part -> part.slots().filter(slot -> part.table.isClosed(slot.slot())))).toList();
  }

  long placementVersion() {
    return parts.stream().mapToLong(part -> part.range.since()).max().orElse(0);
  }

  /** Whether a member could serve all slots without copying any, also after the moves. */
  boolean isHeldBy(int node) {
    return Stream.concat(parts.stream(), incoming.stream())
        .allMatch(part -> part.range.asRaft().isHeldBy(node));
  }
}
