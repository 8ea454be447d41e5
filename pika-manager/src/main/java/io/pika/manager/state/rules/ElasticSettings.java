package io.pika.manager.state.rules;

import io.pika.core.model.ComputeLayout.Eviction;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.Scaling;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.manager.state.Change;
import io.pika.manager.state.ComputePool;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stores what operators and the autoscaler want of a table's compute. The planner carries it out. */
final class ElasticSettings {
  private static final ComputeSize LARGEST = new ComputeSize(ComputeSize.MAX_HALF_UNITS,
      ComputeSize.MAX_READERS, ComputeSize.MAX_WRITERS);

  private ElasticSettings() {}

  static Decision setReadConsistency(StateView state, TableRecord table,
      ServerlessRequest.SetReadConsistency set) {
    if (table.details().readConsistency() == set.consistency()) {
      return new Decision.Accepted(List.of(), table.id());
    }
    TableRecord after = table.withRanges(table.ranges(), state.nextVersion())
        .with(table.details().with(set.consistency()));
    return new Decision.Accepted(List.of(new Change.TablePut(after)), table.id());
  }

  static Decision setBounds(StateView state, TableRecord table, ServerlessRequest.SetScaling set) {
    Refusal refusal = boundsRefusal(table, set.min(), set.max());
    if (refusal != null) {
      return new Decision.Rejected(refusal);
    }
    Serverless serverless = table.asServerless();
    Scaling before = serverless.scaling();
    ComputeSize desired = serverless.phase() == Phase.SUSPENDED
        ? set.min()
        : before.desired().clamp(set.min(), set.max());
    String reason = desired.equals(before.desired()) ? before.reason() : "the scaling bounds changed";
    return ServerlessTables.put(state, table,
        serverless.with(new Scaling(set.min(), set.max(), desired, reason)));
  }

  private static @Nullable Refusal boundsRefusal(TableRecord table, ComputeSize min, ComputeSize max) {
    if ((min.halfUnits() == 0) != (max.halfUnits() == 0)) {
      return Refusal.invalid("invalid_scaling", "units need both a minimum and a maximum",
          "the smallest size is 0.5 units");
    }
    if (!min.isAtMost(max)) {
      return Refusal.invalid("invalid_scaling", "a minimum is above its maximum", "");
    }
    if (!ComputeSize.DEFAULT.isAtMost(min) || !max.isAtMost(LARGEST)) {
      return Refusal.invalid("invalid_scaling", "the size is out of range",
          "up to " + LARGEST.halfUnits() / 2 + " units, 0 to " + LARGEST.readers() + " readers and 1 to "
              + LARGEST.writers() + " writers");
    }
    return max.writers() <= table.slots()
        ? null
        : Refusal.invalid("invalid_scaling",
            "table " + table.name() + " cannot have more writers than slots (" + table.slots() + ")",
            "add slots with ./pika table reshard");
  }

  static Decision resize(StateView state, TableRecord table, ServerlessRequest.Resize resize) {
    Serverless before = table.asServerless();
    Scaling resized = before.scaling().resized(resize.desired(), resize.reason());
    boolean applies = before.phase() == Phase.ACTIVE && !resized.desired().equals(before.scaling().desired());
    return ServerlessTables.put(state, table, applies ? before.with(resized) : before);
  }

  static Decision relocate(StateView state, TableRecord table, ServerlessRequest.Relocate relocate) {
    Refusal refusal = relocationRefusal(state, table, relocate);
    if (refusal != null) {
      return new Decision.Rejected(refusal);
    }
    List<Integer> nodes = relocate.fromNode() == 0
        ? SlotRange.leaders(table.ranges())
        : List.of(relocate.fromNode());
    List<Eviction> evictions = new ArrayList<>(table.layout().evictions());
    evictions.removeIf(eviction -> nodes.contains(eviction.node()));
    nodes.forEach(node -> evictions.add(new Eviction(node, relocate.toNode(), relocate.reason())));
    return ServerlessTables.put(state, table,
        table.asServerless().with(table.layout().withEvictions(evictions)));
  }

  private static @Nullable Refusal relocationRefusal(StateView state, TableRecord table,
      ServerlessRequest.Relocate relocate) {
    if (table.asServerless().phase() != Phase.ACTIVE) {
      return Refusal.conflict("table_not_active", "table " + table.name() + " is not active",
          "it gets a new compute node when it wakes");
    }
    int from = relocate.fromNode();
    if (from != 0 && table.rangeOf(from).isEmpty() && table.layout().reader(from).isEmpty()) {
      return Refusal.conflict("invalid_source",
          "node " + from + " is not a writer or reader of table " + table.name(), "");
    }
    if (relocate.toNode() != 0 && from == 0 && table.ranges().size() > 1) {
      return Refusal.conflict("invalid_source", "table " + table.name() + " has several writers",
          "name the one to move");
    }
    return relocate.toNode() == 0 || ComputePool.mayJoin(state, table, relocate.toNode())
        ? null
        : Refusal.conflict("invalid_target",
            "node " + relocate.toNode() + " cannot take table " + table.name(),
            "choose an idle compute node, another node of the same tenant, or a shared node if its class allows that");
  }
}
