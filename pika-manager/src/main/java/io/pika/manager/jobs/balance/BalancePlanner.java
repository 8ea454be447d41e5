package io.pika.manager.jobs.balance;

import io.pika.core.model.BalancePolicy;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.RangeChange;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.rpc.SlotLoad;
import io.pika.manager.plan.Moves;
import io.pika.manager.state.table.TableRecord;
import io.pika.manager.state.text.Plural;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Finds what a table's policy asks for, given one round of measurements. Pure. */
final class BalancePlanner {
  /** Splitting cannot spread the load of a few hot keys. */
  private static final int MIN_KEYS_TO_SPLIT_BY_LOAD = 32;
  /** A merged range stays this many times below the split thresholds. */
  private static final int MERGE_MARGIN = 4;
  /** Requests wait while so much is copied. */
  private static final long MAX_MERGE_BYTES = 1 << 20;
  private static final long MAX_MERGE_KEYS = 10_000;
  /** A table's load or size below these is not worth a move. */
  private static final long MIN_OPS = 100;
  private static final long MIN_BYTES = 64 << 20;
  /** Of the mean weight of a node. */
  private static final double OVERLOAD = 1.25;
  private static final double MIN_GAIN = 0.02;
  /** Of the difference between two nodes. At 1, a move would only swap their places. */
  private static final double MAX_STEP = 0.75;
  private static final int MAX_MOVED_SLOTS = 256;

  private final TableRecord record;
  private final Table table;
  private final BalancePolicy policy;
  private final TableLoad load;
  private final SortedMap<Integer, String> zones;
  private final long totalOps;
  private final long totalBytes;

  /** The map has the zone of each node that may get slots. */
  BalancePlanner(TableRecord record, TableLoad load, SortedMap<Integer, String> zones) {
    this.record = record;
    this.table = record.table();
    this.policy = record.details().balance();
    this.load = load;
    this.zones = zones;
    this.totalOps = sum(table.liveSlots(), SlotLoad::getOpsPerSecond);
    this.totalBytes = sum(table.liveSlots(), SlotLoad::getBytes);
  }

  /** Most urgent first. */
  List<Proposal> plan() {
    List<Proposal> proposals = new ArrayList<>();
    if (policy.moves() && zones.size() > 1) {
      move().ifPresent(proposals::add);
    }
    KeyRanges ranges = table.keyRanges();
    if (ranges != null && policy.splits()) {
      if (ranges.canSplit()) {
        heaviestFirst(table.liveSlots()).forEach(slot -> split(load.of(slot)).ifPresent(proposals::add));
      }
      for (int index = 1; index < ranges.ranges().size(); index++) {
        merge(ranges, index).ifPresent(proposals::add);
      }
    }
    return proposals;
  }

  private Optional<Proposal> split(SlotLoad slot) {
    if (policy.splitBytes() > 0 && slot.getBytes() > policy.splitBytes() && slot.getKeys() > 1) {
      return Optional.of(new Proposal.Split(slot.getSlot(), "slot " + slot.getSlot() + " held about "
          + (slot.getBytes() >> 20) + " MB, over the limit of " + (policy.splitBytes() >> 20) + " MB"));
    }
    if (policy.splitOps() > 0 && slot.getOpsPerSecond() > policy.splitOps()
        && slot.getKeys() >= MIN_KEYS_TO_SPLIT_BY_LOAD) {
      return Optional.of(new Proposal.Split(slot.getSlot(), "slot " + slot.getSlot() + " served "
          + slot.getOpsPerSecond() + " ops/s, over the limit of " + policy.splitOps()));
    }
    return Optional.empty();
  }

  private Optional<Proposal> merge(KeyRanges ranges, int index) {
    KeyRanges.Range right = ranges.ranges().get(index);
    RangeChange.Merge merge = load.mergeAt(ranges, index);
    List<Integer> both = List.of(merge.source(), merge.target());
    long ops = sum(both, SlotLoad::getOpsPerSecond);
    long maxOps = (policy.splitOps() > 0 ? policy : BalancePolicy.RANGE_DEFAULT).splitOps();
    SlotLoad source = load.of(merge.source());
    // An empty range adds nothing to its neighbour's size.
    boolean small = source.getKeys() == 0 || policy.splitBytes() == 0
        || sum(both, SlotLoad::getBytes) * MERGE_MARGIN < policy.splitBytes();
    if (right.boundary() == KeyRanges.Boundary.MANUAL || !small || ops * MERGE_MARGIN >= maxOps
        || source.getBytes() > MAX_MERGE_BYTES || source.getKeys() > MAX_MERGE_KEYS) {
      return Optional.empty();
    }
    return Optional.of(new Proposal.Merge(right.start(), merge, "slots " + merge.source() + " and "
        + merge.target() + " were cold, with " + Plural.of(sum(both, SlotLoad::getKeys), "key") + " and "
        + ops
        + " ops/s"));
  }

  /** From the heaviest node that can give something away to the lightest that can take it. */
  private Optional<Proposal> move() {
    Map<Integer, List<Integer>> led = table.liveSlots().stream()
        .collect(Collectors.groupingBy(slot -> table.range(slot).leader()));
    ToDoubleFunction<Integer> weightOf = node -> weight(led.getOrDefault(node, List.of()));
    List<Integer> nodes = zones.keySet().stream().sorted(Comparator.comparingDouble(weightOf)).toList();
    double mean = weight(table.liveSlots()) / nodes.size();
    for (int source : nodes.reversed()) {
      List<Integer> slots = heaviestFirst(led.getOrDefault(source, List.of()));
      if (weight(slots) <= OVERLOAD * mean) {
        break;
      }
      for (int target : nodes) {
        Set<Integer> chosen = choose(slots, target, weight(slots) - weightOf.applyAsDouble(target));
        if (weight(chosen) >= MIN_GAIN * mean) {
          return Optional.of(new Proposal.Relocate(Moves.chosen(record, chosen::contains, source, target),
              describe(source, slots) + ", and " + describe(target, led.getOrDefault(target, List.of()))));
        }
      }
    }
    return Optional.empty();
  }

  private Set<Integer> choose(List<Integer> slots, int target, double difference) {
    Set<Integer> chosen = new TreeSet<>();
    double left = difference;
    for (int slot : slots) {
      double weight = weight(List.of(slot));
      if (weight > 0 && weight <= MAX_STEP * left && chosen.size() < MAX_MOVED_SLOTS
          && keepsZones(table.range(slot), target)) {
        chosen.add(slot);
        left -= 2 * weight;
      }
    }
    return chosen;
  }

  /** Whether the replicas span as many zones after the leader's has moved. */
  private boolean keepsZones(SlotRange range, int target) {
    String zone = zones.getOrDefault(target, "");
    return range.replicas().contains(target) || zone.equals(zones.get(range.leader()))
        || range.replicas().stream().noneMatch(node -> zone.equals(zones.get(node)));
  }

  private String describe(int node, List<Integer> slots) {
    return "node " + node + " led " + sum(slots, SlotLoad::getOpsPerSecond) + " ops/s and "
        + (sum(slots, SlotLoad::getBytes) >> 20) + " MB";
  }

  private List<Integer> heaviestFirst(List<Integer> slots) {
    return slots.stream().sorted(Comparator.comparingDouble(slot -> -weight(List.of(slot)))).toList();
  }

  /** The share of the table's load plus the share of its size. */
  private double weight(Collection<Integer> slots) {
    return (totalOps < MIN_OPS ? 0 : (double) sum(slots, SlotLoad::getOpsPerSecond) / totalOps)
        + (totalBytes < MIN_BYTES ? 0 : (double) sum(slots, SlotLoad::getBytes) / totalBytes);
  }

  private long sum(Collection<Integer> slots, ToLongFunction<SlotLoad> measure) {
    return slots.stream().map(load::of).mapToLong(measure).sum();
  }
}
