package io.pika.manager.plan.serverless;

import io.pika.core.model.ComputeLayout.Reader;
import io.pika.core.model.ComputeSize;
import io.pika.core.model.Handover;
import io.pika.core.model.SlotRange;
import io.pika.manager.plan.serverless.Evacuations.Cause;
import io.pika.manager.plan.serverless.Evacuations.Evacuation;
import io.pika.manager.plan.serverless.LayoutTimers.Attempt;
import io.pika.manager.plan.serverless.NodeAllocator.Need;
import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.ComputePool;
import io.pika.manager.state.Revisions;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.LayoutStep;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/** Takes each active table one step towards its desired size, and off the nodes that it has to leave. An instance plans one pass. */
public final class LayoutPlanner {
  /** Prewarming loads the storage servers, so only this many tables do it at a time. */
  private static final int MAX_WARMING = 16;
  private static final int MAX_WARMING_FOR_ROLLOUT = 4;
  /** The hot set is only a hint, so the handover continues without it. */
  private static final long SAVE_TIMEOUT_MS = 2_000;
  private static final long WARM_TIMEOUT_MS = 120_000;
  /**
   * A stopping node serves while its successor warms up, for half of the default shutdown-timeout. The successor then takes over cold,
   * because replacing it would need a new process.
   */
  private static final long SHUTDOWN_WARM_TIMEOUT_MS = 10_000;
  private static final long DEPARTURE_TIMEOUT_MS = 300_000;

  private final StateView state;
  private final LayoutTimers timers;
  private final Evacuations evacuations;
  private final NodeAllocator allocator;
  private final Supply supply;
  private final List<Request> steps = new ArrayList<>();
  private final SortedMap<Integer, String> waiting = new TreeMap<>();
  private final Set<Integer> warming = new HashSet<>();

  /**
   * The nodes that the planner can count on.
   *
   * @param pool without the spares that wakes are waiting for
   * @param maxNodes the most that the provisioner starts; empty without a provisioner
   */
  public record Supply(ComputePool pool, OptionalInt maxNodes) {}

  /**
   * The result of a pass.
   *
   * @param nodesWanted by revision, empty for any: the idle nodes that readers and handovers wait for
   * @param waiting by table: why its next step cannot start
   */
  public record Outcome(List<Request> steps, SortedMap<String, Integer> nodesWanted,
      SortedMap<Integer, String> waiting) {
    public static final Outcome NONE = new Outcome(List.of(), Collections.emptySortedMap(),
        Collections.emptySortedMap());
  }

  private enum Purpose {
    GROWTH, REPLACEMENT, ROLLOUT
  }

  public LayoutPlanner(StateView state, IntFunction<NodeStatus> statuses, LayoutTimers timers,
      Supply supply) {
    this.state = state;
    this.timers = timers;
    this.evacuations = new Evacuations(state, statuses);
    this.allocator = new NodeAllocator(state, supply.pool);
    this.supply = supply;
  }

  /** Takes the {@link UnsettledTables}. */
  public Outcome plan(List<TableRecord> active) {
    active.stream().filter(table -> table.layout().followers().size() > table.layout().readyReaders().size())
        .forEach(table -> warming.add(table.id()));
    for (TableRecord table : active) {
      expire(table);
      Handover handover = table.layout().handover();
      if (handover != null) {
        supervise(table, handover);
      } else if (table.layout().pending().isEmpty()
          && table.layout().departing().size() < ComputeSize.MAX_WRITERS) {
        planWriters(table);
      }
    }
    active.forEach(this::planReaders);
    return new Outcome(steps, allocator.missing(), waiting);
  }

  private void expire(TableRecord table) {
    table.layout().departing().stream()
        .filter(range -> timers.ageMs(table.id(), range) > DEPARTURE_TIMEOUT_MS)
        .forEach(range -> add(table,
            new LayoutStep.Unassign(range.leader(), "the previous writer did not finish in time")));
    table.layout().readers().stream()
        .filter(reader -> !reader.ready() && timers.ageMs(table.id(), reader) > WARM_TIMEOUT_MS)
        .forEach(reader -> add(table,
            new LayoutStep.Unassign(reader.node(), "the reader did not catch up in time")));
  }

  private void supervise(TableRecord table, Handover handover) {
    long ageMs = timers.ageMs(table.id(), handover);
    List<Integer> targets = SlotRange.leaders(handover.targets());
    Optional<Cause> cause = evacuations
        .mostUrgent(table, table.ranges().stream().filter(handover::replaces).map(SlotRange::leader))
        .map(Evacuation::cause);
    boolean isObsolete = cause.isEmpty() && table.ranges().size() == desired(table).writers();
    if (isObsolete || targets.stream().anyMatch(target -> !node(target).stays())) {
      add(table, new LayoutStep.Unassign(targets.getFirst(), ""));
    } else if (handover.stage() == Handover.Stage.SAVING && ageMs > SAVE_TIMEOUT_MS) {
      handover.awaited().forEach(source -> add(table, new LayoutStep.Prepared(handover.id(), source)));
    } else if (cause.equals(Optional.of(Cause.SHUTDOWN)) && ageMs > shutdownWarmTimeoutMs(table, handover)) {
      handover.awaited().forEach(target -> add(table, new LayoutStep.Prepared(handover.id(), target)));
    } else if (ageMs > WARM_TIMEOUT_MS) {
      add(table, new LayoutStep.Unassign(targets.getFirst(), "the target did not prewarm in time"));
    }
  }

  /** A cold takeover makes clients wait for the rest of the warm-up, so it is put off while the sources can serve. */
  private long shutdownWarmTimeoutMs(TableRecord table, Handover handover) {
    boolean urgent = table.ranges().stream().filter(handover::replaces)
        .anyMatch(range -> evacuations.exitsSoon(range.leader()));
    return urgent ? SHUTDOWN_WARM_TIMEOUT_MS : WARM_TIMEOUT_MS;
  }

  /** A resize comes first, because it replaces the writers anyway. One that lacks nodes does not hold up an evacuation. */
  private void planWriters(TableRecord table) {
    boolean resizing = table.ranges().size() != desired(table).writers() && resize(table);
    if (!resizing) {
      evacuations.mostUrgent(table, SlotRange.leaders(table.ranges()).stream())
          .ifPresent(evacuation -> begin(table,
              List.of(table.rangeOf(evacuation.eviction().node()).orElseThrow()),
              successor(table, Attempt.HANDOVER, evacuation),
              evacuation.eviction().reason()));
    }
  }

  /** An even division needs a new node for every range. Where those cannot be had, a table shrinks by joining two ranges at a time. */
  private boolean resize(TableRecord table) {
    List<SlotRange> ranges = table.ranges();
    int writers = desired(table).writers();
    String given = table.asServerless().scaling().reason();
    String reason = given.isEmpty() ? "the minimum number of writers is " + writers : given;
    Need all = more(table, writers);
    if (writers > ranges.size()) {
      return begin(table, ranges, allocate(table, Attempt.HANDOVER, Purpose.GROWTH, all), reason);
    }
    if (allocator.find(table, all).size() == writers
        || allocator.assignedNodes() + writers <= supply.maxNodes.orElse(0)) {
      return begin(table, ranges, allocate(table, Attempt.HANDOVER, Purpose.REPLACEMENT, all), reason);
    }
    List<SlotRange> smallest = ranges.stream().gather(Gatherers.windowSliding(2))
        .min(Comparator.comparingInt(pair -> pair.getFirst().slots() + pair.getLast().slots())).orElseThrow();
    return begin(table, smallest, allocate(table, Attempt.HANDOVER, Purpose.REPLACEMENT, more(table, 1)),
        reason);
  }

  private boolean begin(TableRecord table, List<SlotRange> sources, List<Integer> targets, String reason) {
    if (!targets.isEmpty()) {
      add(table, new LayoutStep.BeginHandover(sources, targets, reason));
    }
    return !targets.isEmpty();
  }

  /** Readers are replaced one at a time, and the old one serves until the new one is ready. */
  private void planReaders(TableRecord table) {
    List<Reader> readers = table.layout().readers();
    int wanted = desired(table).readers();
    Optional<Evacuation> evacuation = evacuations.mostUrgent(table, readers.stream().map(Reader::node));
    if (readers.size() > wanted) {
      Reader surplus = evacuation.flatMap(each -> table.layout().reader(each.eviction().node()))
          .or(() -> readers.stream().filter(reader -> !reader.ready()).findFirst())
          .orElseGet(readers::getLast);
      if (!surplus.ready() || table.layout().readyReaders().size() > wanted) {
        add(table, new LayoutStep.Unassign(surplus.node(), ""));
      }
      return;
    }
    List<Integer> added = readers.size() < wanted
        ? allocate(table, Attempt.READER, Purpose.GROWTH, more(table, 1))
        : evacuation.map(each -> successor(table, Attempt.READER, each)).orElse(List.of());
    added.forEach(node -> add(table, new LayoutStep.AddReader(node)));
  }

  /** A table can still grow on its present revision while the wanted one has no nodes. */
  private Need more(TableRecord table, int count) {
    String present = Revisions.of(node(table.computeNode()));
    return new Need(count, 0,
        node -> Revisions.fits(state, table, node) || Revisions.of(node).equals(present));
  }

  private List<Integer> successor(TableRecord table, Attempt attempt, Evacuation evacuation) {
    Predicate<NodeRecord> ofClass = node -> ComputeClasses.fits(state, table, node);
    boolean isPromotion = ComputeClasses.mayShare(state, table) && !ComputeClasses.wantsShared(state, table);
    return switch (evacuation.cause()) {
      case REVISION -> allocate(table, attempt, Purpose.ROLLOUT,
          new Need(1, 0, ofClass.and(node -> Revisions.fits(state, table, node))));
      case CLASS -> allocate(table, attempt, isPromotion ? Purpose.GROWTH : Purpose.REPLACEMENT,
          new Need(1, 0, ofClass.and(more(table, 1).acceptable())));
      case SHUTDOWN, DRAIN, REQUEST -> allocate(table, attempt, Purpose.REPLACEMENT,
          new Need(1, evacuation.eviction().toNode(), more(table, 1).acceptable()));
    };
  }

  /** Returns all the nodes of a need, or none. Growth never takes the last node, which wakes, failovers and moves need. */
  private List<Integer> allocate(TableRecord table, Attempt attempt, Purpose purpose, Need need) {
    int maxWarming = purpose == Purpose.ROLLOUT ? MAX_WARMING_FOR_ROLLOUT : MAX_WARMING;
    if (!timers.isDue(table.id(), attempt)) {
      return postpone(table, "waiting to retry after a failed attempt");
    }
    if (warming.size() >= maxWarming && !warming.contains(table.id())) {
      return postpone(table, "waiting for other tables to prewarm");
    }
    List<Integer> found = allocator.find(table, need);
    int spares = allocator.sparesFor(need, found);
    if (purpose == Purpose.GROWTH && spares > 0
        && allocator.assignedNodes() + spares >= supply.maxNodes.orElse(Integer.MAX_VALUE)) {
      return postpone(table, "max-compute-nodes leaves no room to grow");
    }
    if (found.size() < need.count()) {
      String revision = Revisions.wanted(state, table);
      if (allocator.missing().getOrDefault(revision, 0) < maxWarming) {
        allocator.recordMissing(table, spares);
      }
      return postpone(table,
          "waiting for " + (spares == 1 ? "an idle compute node" : spares + " idle compute nodes")
              + (revision.isEmpty() ? "" : " of revision " + revision));
    }
    allocator.take(table, found);
    warming.add(table.id());
    return found;
  }

  private List<Integer> postpone(TableRecord table, String why) {
    waiting.putIfAbsent(table.id(), why);
    return List.of();
  }

  private void add(TableRecord table, LayoutStep step) {
    steps.add(new PlacementRequest.ChangeLayout(table.id(), step));
  }

  private NodeRecord node(int id) {
    return Objects.requireNonNull(state.node(id));
  }

  private static ComputeSize desired(TableRecord table) {
    return table.asServerless().scaling().desired();
  }
}
