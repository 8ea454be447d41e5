package io.pika.manager.state.rules;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.ComputeLayout.Reader;
import io.pika.core.model.Handover;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.manager.state.Change;
import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.ComputePool;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.LayoutStep;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides the steps of readers and handovers. A handover switches writers in one transaction, and the nodes finish it through the WAL, so
 * a manager that fails at any step leaves the table serving.
 */
final class Layouts {
  private final StateView state;
  private final TableRecord table;
  private final ComputeLayout layout;

  private Layouts(StateView state, TableRecord table) {
    this.state = state;
    this.table = table;
    this.layout = table.layout();
  }

  static Decision decide(StateView state, PlacementRequest.ChangeLayout request) {
    TableRecord table = state.table(request.table());
    return new Decision.Accepted(table == null ? List.of() : new Layouts(state, table).apply(request.step()),
        request.table());
  }

  private List<Change> apply(LayoutStep step) {
    return switch (step) {
      case LayoutStep.AddReader add -> addReader(add.node());
      case LayoutStep.SetReaderReady set -> put(layout.withReaders(layout.readers().stream()
          .map(reader -> reader.node() == set.node()
              ? new Reader(reader.node(), reader.id(), set.ready())
              : reader)
          .toList()));
      case LayoutStep.Unassign unassign -> put(without(layout, unassign.node()));
      case LayoutStep.BeginHandover begin -> begin(begin);
      case LayoutStep.Prepared prepared -> advance(prepared);
    };
  }

  private boolean canAdd(int node) {
    return table.asServerless().phase() == Phase.ACTIVE && ComputePool.mayJoin(state, table, node);
  }

  private List<Change> addReader(int node) {
    Reader added = new Reader(node, state.nextVersion(), false);
    return canAdd(node)
        ? put(layout.withReaders(Stream.concat(layout.readers().stream(), Stream.of(added)).toList()))
        : List.of();
  }

  private List<Change> begin(LayoutStep.BeginHandover begin) {
    if (layout.handover() != null || !layout.pending().isEmpty()
        || !table.ranges().containsAll(begin.sources())
        || !begin.targets().stream().allMatch(this::canAdd)) {
      return List.of();
    }
    int first = begin.sources().getFirst().from();
    int slots = begin.sources().getLast().to() + 1 - first;
    int count = begin.targets().size();
    List<SlotRange> targets = IntStream.range(0, count)
        .mapToObj(i -> range(first + i * slots / count, first + (i + 1) * slots / count - 1,
            table.epoch() + 1 + i, begin.targets().get(i)))
        .toList();
    return put(layout.withHandover(
        new Handover(state.nextVersion(), Handover.Stage.SAVING, targets, SlotRange.leaders(begin.sources()),
            begin.reason())));
  }

  private List<Change> advance(LayoutStep.Prepared prepared) {
    Handover handover = layout.handover();
    if (handover == null || handover.id() != prepared.handover()) {
      return List.of();
    }
    List<Integer> awaited = except(handover.awaited(), prepared.node());
    if (!awaited.isEmpty()) {
      return put(layout.withHandover(handover.awaiting(handover.stage(), awaited)));
    }
    return switch (handover.stage()) {
      case SAVING -> put(layout
          .withHandover(handover.awaiting(Handover.Stage.WARMING, SlotRange.leaders(handover.targets()))));
      case WARMING -> switchWriters(handover);
    };
  }

  private List<Change> switchWriters(Handover handover) {
    List<SlotRange> ranges = new ArrayList<>(handover.targets());
    List<SlotRange> departing = new ArrayList<>(layout.departing());
    table.ranges().forEach(range -> (handover.replaces(range) ? departing : ranges).add(range));
    ranges.sort(Comparator.comparingInt(SlotRange::from));
    ComputeLayout switched = layout.withHandover(null).withDeparting(departing)
        .withPending(SlotRange.leaders(handover.targets()));
    return changes(state, table, ranges, table.asServerless().with(switched));
  }

  private List<Change> put(ComputeLayout changed) {
    return changes(state, table, table.ranges(), table.asServerless().with(changed));
  }

  /**
   * Stores a table's new assignments, drops the evictions that they fulfil, makes a spare that gets a shared table a shared node, and
   * removes the dedicated nodes that have lost their last table.
   */
  static List<Change> changes(StateView state, TableRecord before, List<SlotRange> ranges,
      Serverless serverless) {
    if (ranges.equals(before.ranges()) && serverless.equals(before.serverless())) {
      return new ArrayList<>();
    }
    ComputeLayout layout = serverless.layout();
    List<ComputeLayout.Eviction> open = layout.evictions().stream()
        .filter(each -> SlotRange.ledBy(ranges, each.node()).isPresent()
            || layout.reader(each.node()).isPresent())
        .toList();
    long version = state.nextVersion();
    TableRecord after = before.with(serverless.with(layout.withEvictions(open)), version).withRanges(ranges,
        version);
    List<Change> changes = new ArrayList<>();
    // Before the table, so that no reader of the state finds two tenants on a node that is not shared.
    after.computeNodes().stream().filter(id -> !before.hasCompute(id)).map(state::node)
        .filter(Objects::nonNull)
        .filter(node -> state.isInPool(node) && ComputeClasses.wantsShared(state, after))
        .forEach(node -> changes.add(new Change.NodePut(node.asShared())));
    changes.add(new Change.TablePut(after));
    before.computeNodes().stream().filter(id -> !after.hasCompute(id)).map(state::node)
        .filter(Objects::nonNull)
        .filter(node -> !node.isShared() && state.tablesOfCompute(node.id()).size() == 1)
        .forEach(node -> changes.add(new Change.NodeGone(node.id())));
    if (serverless.phase() == Phase.SUSPENDED) {
      changes.addAll(ComputeChanges.afterSuspend(state, after));
    }
    return changes;
  }

  /** Ends a node's role as a reader, target or departing writer. */
  static ComputeLayout without(ComputeLayout layout, int node) {
    return layout.withReaders(layout.readers().stream().filter(reader -> reader.node() != node).toList())
        .withDeparting(layout.departing().stream().filter(range -> range.leader() != node).toList())
        .withHandover(layout.target(node).isPresent() ? null : layout.handover());
  }

  static List<Integer> except(List<Integer> nodes, int node) {
    return nodes.stream().filter(other -> other != node).toList();
  }

  static SlotRange range(int from, int to, long epoch, int writer) {
    return new SlotRange(from, to, epoch, writer, List.of(writer));
  }
}
