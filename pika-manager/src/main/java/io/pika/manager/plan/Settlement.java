package io.pika.manager.plan;

import io.pika.core.model.SlotRange;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.LeadershipRequest.SlotSpan;
import io.pika.manager.state.rules.Elections;
import io.pika.manager.state.table.PreviousConfiguration;
import io.pika.manager.state.table.TableRecord;
import java.util.Collection;
import java.util.List;

/** Whether the nodes go by what is written down of a table's replicas, as they have lately said. */
final class Settlement {
  private final StateView state;
  private final Observations observations;
  private final TableRecord table;
  private final Collection<String> waits;

  /** @param waits where it is said, in words for people, what {@link #isSettled} lacks */
  Settlement(StateView state, Observations observations, TableRecord table, Collection<String> waits) {
    this.state = state;
    this.observations = observations;
    this.table = table;
    this.waits = waits;
  }

  /** Whether the leader knows the table as it is written down. */
  boolean isKnown(SlotRange range) {
    return observations.of(range.leader()).appliedVersion() >= table.changedVersion();
  }

  /** Whether the leader says that the replica has, or is about to have, the newest records of all these slots. */
  boolean isInStep(SlotRange range, int node) {
    return observations.of(range.leader()).saysInStep(table.id(), range, node);
  }

  /** The same for some of them. */
  List<SlotSpan> inStep(SlotRange range, int node) {
    return observations.of(range.leader()).inStep(table.id(), range, node);
  }

  /**
   * What was acknowledged by what leaders went by before is found by whoever elects by what is written now: it is on more
   * replicas that count than answers may be missing.
   */
  boolean isSettled() {
    for (SlotRange range : table.ranges()) {
      if (Elections.isContested(state, range)) {
        waits.add("a leader of " + slots(range));
      } else if (!isKnown(range)) {
        waits.add("node " + range.leader() + " to apply the change");
      } else if (range.isReplicated() && !isCovered(range)) {
        waits.add("followers of " + slots(range));
      }
    }
    return waits.isEmpty();
  }

  private boolean isCovered(SlotRange range) {
    long inStep = PreviousConfiguration.counting(range).stream()
        .filter(node -> node != range.leader() && isInStep(range, node)).count();
    return inStep >= table.replication().acks().needed(range.counting());
  }

  static String slots(SlotRange range) {
    return slots(range.from(), range.to());
  }

  static String slots(int from, int to) {
    return from == to ? "slot " + from : "slots " + from + "-" + to;
  }
}
