package io.pika.manager.jobs.backup;

import io.pika.core.model.SlotRange;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Divides a table's slots among nodes, by node id. A serverless table goes to its storage server as a whole. */
final class Shares {
  private Shares() {}

  static Map<Integer, SlotSet> ofLeaders(TableRecord table) {
    return divide(table, range -> List.of(range.leader()));
  }

  static Map<Integer, SlotSet> ofReplicas(TableRecord table) {
    return divide(table, SlotRange::replicas);
  }

  private static Map<Integer, SlotSet> divide(TableRecord table,
      Function<SlotRange, List<Integer>> nodes) {
    Map<Integer, List<Integer>> slots = new TreeMap<>();
    for (SlotRange range : table.ranges()) {
      for (int node : table.isServerless()
          ? List.of(table.asServerless().storage().node())
          : nodes.apply(range)) {
        IntStream.rangeClosed(range.from(), range.to())
            .forEach(slot -> slots.computeIfAbsent(node, _ -> new ArrayList<>()).add(slot));
      }
    }
    Map<Integer, SlotSet> shares = new TreeMap<>();
    slots.forEach((node, list) -> shares.put(node,
        SlotSet.newBuilder().setTable(table.id()).setSlotCount(table.slots()).addAllSlots(list).build()));
    return shares;
  }
}
