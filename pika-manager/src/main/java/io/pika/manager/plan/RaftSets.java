package io.pika.manager.plan;

import io.pika.core.model.RaftEpoch;
import io.pika.core.model.RaftGroup;
import io.pika.core.model.RaftPlacement;
import io.pika.core.model.SlotRange;
import io.pika.manager.plan.Placement.Candidate;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Chooses the replica sets of raft tables. Each set costs its nodes a raft group, so existing ones come first. */
final class RaftSets {
  /** Moves that an operator can do without are refused beyond this. */
  static final int MAX_GROUPS_PER_NODE = 16;
  private static final int MAX_GROUPS_PER_NEW_TABLE = 8;

  /** The existing sets, and the slots of each. */
  private final Map<List<Integer>, Long> slots = new LinkedHashMap<>();

  RaftSets(Iterable<TableRecord> tables) {
    for (TableRecord table : tables) {
      if (table.replication().isRaft() && table.isReplicated()) {
        table.ranges().forEach(range -> range.asRaft().groups()
            .forEach(group -> slots.merge(group.members(), (long) range.slots(), Long::sum)));
      }
    }
  }

  /** Spreads a new table over the sets with the fewest slots. A new set is made only for a node that has none. */
  List<SlotRange> place(int count, int replicas, List<Candidate> candidates) {
    List<Integer> nodes = candidates.stream().map(Candidate::node).toList();
    List<List<Integer>> sets = new ArrayList<>(
        slots.keySet().stream().filter(set -> set.size() == replicas && nodes.containsAll(set)).toList());
    for (int node : nodes) {
      if (sets.stream().noneMatch(set -> set.contains(node))) {
        sets.add(complete(List.of(node), replicas, candidates));
      }
    }
    sets.sort(Comparator.comparingLong(set -> slots.getOrDefault(set, 0L)));
    int pieces = Math.min(Math.min(count, MAX_GROUPS_PER_NEW_TABLE), Math.ceilDiv(nodes.size(), replicas));
    return IntStream.range(0, pieces)
        .mapToObj(i -> new SlotRange(i * count / pieces, (i + 1) * count / pieces - 1, RaftEpoch.of(1, 0),
            sets.get(i).getFirst(), sets.get(i)).with(RaftPlacement.in(RaftGroup.of(sets.get(i)), List.of())))
        .toList();
  }

  /** A set of that size with the kept nodes, in as many zones as possible. There must be enough candidates. */
  List<Integer> complete(List<Integer> kept, int size, List<Candidate> candidates) {
    List<Candidate> free = candidates.stream().filter(each -> !kept.contains(each.node())).toList();
    Map<Integer, Long> costs = new HashMap<>();
    free.forEach(each -> costs.put(each.node(),
        slots.keySet().stream()
            .anyMatch(set -> set.size() == size && set.containsAll(kept) && set.contains(each.node()))
                ? -1
                : groupsOf(each.node())));
    List<String> zones = candidates.stream().filter(each -> kept.contains(each.node())).map(Candidate::zone)
        .toList();
    List<Integer> set = Stream
        .concat(kept.stream(), Placement.more(zones, size - kept.size(), free, costs).stream()).sorted()
        .toList();
    slots.putIfAbsent(set, 0L);
    return set;
  }

  /** Whether the set exists or its nodes have room for one more group. If so, it counts from now on. */
  boolean admit(List<Integer> set) {
    if (set.stream().allMatch(node -> groupsOf(node) < MAX_GROUPS_PER_NODE)) {
      slots.putIfAbsent(set, 0L);
    }
    return slots.containsKey(set);
  }

  private long groupsOf(int node) {
    return slots.keySet().stream().filter(set -> set.contains(node)).count();
  }
}
