package io.pika.manager.plan;

import io.pika.core.model.SlotRange;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.rules.Elections;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The next step in doubling a table's slots. Every replica of a slot makes the new one, its twin, out of what it has; when all are in step the
 * slot is closed, and when all have the same for good the twin is added. How far it is stands in the table's record alone.
 */
final class NewSlots {
  /** So many are made at a time, from slots that have one leader: as much disk is needed twice, and so many are closed together. */
  static final int MOST_AT_ONCE = 16;

  private final StateView state;
  private final Observations observations;
  private final JobRecord job;
  private final TableRecord table;
  private final Set<TwinsWanted> wanted = new LinkedHashSet<>();
  private final TreeSet<String> waits = new TreeSet<>();
  /** The replicas that have the new slots, by their parents. */
  private final Map<SlotRange, Set<Integer>> holders = new HashMap<>();

  /**
   * What to do for a job.
   *
   * @param step null: to wait
   * @param wanted orders to nodes, to be given again and again
   * @param waiting what it takes to go on; null: nothing
   */
  record Outcome(@Nullable Request step, List<TwinsWanted> wanted, @Nullable String waiting) {}

  private NewSlots(StateView state, Observations observations, JobRecord job, TableRecord table) {
    this.state = state;
    this.observations = observations;
    this.job = job;
    this.table = table;
  }

  static Outcome plan(StateView state, Observations observations, JobRecord job, TableRecord table) {
    return new NewSlots(state, observations, job, table).plan();
  }

  private Outcome plan() {
    if (table.coming() == 0 && (table.slots() >= job.cursor() || job.status() == JobStatus.CANCELLING)) {
      return new Outcome(table.keyRanges() == null
          ? new Step.EndDoubling(job.id())
          : new Step.EndRangeChange(job.id(), table.changedVersion(), ""), List.of(), null);
    }
    if (table.coming() == 0 && job.status() == JobStatus.PAUSED) {
      return new Outcome(null, List.of(), null);
    }
    List<SlotRange> ranges = origins();
    boolean ready = table.earlier().isEmpty();
    if (!ready) {
      waits.add("the replica change to finish");
    }
    for (SlotRange range : ranges) {
      ready &= isReady(range);
    }
    Request step = null;
    if (ready) {
      List<Step.Cut> origins = ranges.stream()
          .map(range -> new Step.Cut(range, process(range.leader()), lacking(range))).toList();
      step = table.coming() == 0
          ? new Step.CloseSlots(job.id(), origins)
          : new Step.AddSlots(job.id(), origins);
    }
    return new Outcome(step, List.copyOf(wanted), step != null || waits.isEmpty() ? null : waiting(ranges));
  }

  /** A binlog follower finds out by itself that it lacks a slot; a raft member must be told. */
  private List<Integer> lacking(SlotRange range) {
    return range.replicas().stream()
        .filter(node -> range.isRaft() && !holders.getOrDefault(range, Set.of()).contains(node)).toList();
  }

  private String waiting(List<SlotRange> origins) {
    String what = "waiting for " + String.join(", ", waits.stream().limit(3).toList());
    return isClosed()
        ? what + "; clients of " + origins.stream().map(Settlement::slots).collect(
            Collectors.joining(", ")) + " are paused until then"
        : what;
  }

  private boolean isClosed() { return table.coming() > 0; }

  /** The slots that give half of their keys away next, as the table's ranges cut them. */
  private List<SlotRange> origins() {
    int from = table.table().nextParent();
    int to = from + table.coming() - 1;
    List<SlotRange> origins = new ArrayList<>();
    for (SlotRange range : table.ranges()) {
      if (table.coming() == 0 && range.from() <= from && from <= range.to()) {
        int most = Math.min(MOST_AT_ONCE, job.cursor() - table.slots());
        return List.of(range.part(from, Math.min(range.to(), from + most - 1)));
      }
      if (range.from() <= to && from <= range.to()) {
        origins.add(range.part(Math.max(from, range.from()), Math.min(to, range.to())));
      }
    }
    return origins;
  }

  /**
   * Whether the slots can be closed, or once they are, the new ones be added. While nobody is served a follower is not waited for that
   * says it is not ready, as long as enough others are: it gets copies, as after any other absence.
   */
  private boolean isReady(SlotRange range) {
    if (Elections.isContested(state, range)) {
      waits.add("a leader of " + Settlement.slots(range));
      return false;
    }
    if (range.isRaft() && !isClosed() && RaftMoves.progress(range).isPresent()) {
      RaftMoves.progress(range).ifPresent(waits::add);
      return false;
    }
    boolean ready = true;
    boolean allHave = true;
    int followers = 0;
    for (int node : range.replicas()) {
      Health health = observations.of(node).health();
      boolean leads = node == range.leader();
      if (range.learners().contains(node) || !leads && health == Health.DEAD) {
        continue;
      }
      TwinsWanted order = order(node, range);
      wanted.add(order);
      TwinsSaid said = observations.twins(order);
      boolean has = said != null && has(said, range);
      boolean mayLack = isClosed() && !leads && (said != null || health != Health.ALIVE);
      ready &= has || mayLack;
      allHave &= has;
      followers += has && !leads ? 1 : 0;
      if (has) {
        holders.computeIfAbsent(range, _ -> new TreeSet<>()).add(node);
      } else {
        waits.add("node " + node + " to create " + Settlement.slots(order.from(), order.to())
            + (said == null || said.why().isEmpty() ? "" : ", which " + said.why()));
      }
    }
    int needed = Math.max(table.replication().acks().needed(range.counting()), allHave ? 0 : 1);
    if (ready && followers < needed) {
      waits.add("followers of " + Settlement.slots(range));
    }
    return ready && followers >= needed;
  }

  private boolean has(TwinsSaid said, SlotRange range) {
    return isClosed()
        ? said.hasAllOf(range, table.slots() - table.table().nextParent(),
            observations.twins(order(range.leader(), range)))
        : said.inStep();
  }

  private TwinsWanted order(int node, SlotRange range) {
    int coming = isClosed() ? table.coming() : range.slots();
    return new TwinsWanted(node, process(node), table.id(), table.slots(), table.slots() + coming - 1,
        isClosed() ? table.changedVersion() : 0);
  }

  private long process(int node) {
    NodeRecord known = state.node(node);
    return known == null ? 0 : known.startedAtMs();
  }
}
