package io.pika.manager.plan;

import io.pika.core.model.SlotRange;
import io.pika.manager.plan.Placement.Candidate;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.rules.Elections;
import io.pika.manager.state.table.PreviousConfiguration;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The next step from the replicas that a table has to those that were asked for, on nodes that stay. A new one begins as a
 * learner and counts when it is in step; one that is to go becomes a learner first, and goes when its leader knows that.
 */
final class Reshape {
  private final StateView state;
  private final Observations observations;
  private final List<Candidate> candidates;
  private final TableRecord table;
  /** Slots by node, with those that this plan adds. */
  private final Map<Integer, Long> held = new HashMap<>();
  private final TreeSet<String> waits = new TreeSet<>();
  private final Settlement settlement;

  /** @param waiting what it takes to go on; null: nothing. Without steps either, there is nothing to do any more */
  record Outcome(List<Request> steps, @Nullable String waiting) {}

  private Reshape(StateView state, Observations observations, List<Candidate> candidates, TableRecord table) {
    this.state = state;
    this.observations = observations;
    this.candidates = candidates;
    this.table = table;
    this.settlement = new Settlement(state, observations, table, waits);
    candidates.forEach(candidate -> held.put(candidate.node(), candidate.load() + candidate.held()));
  }

  /** @param candidates nodes that replicas may go to */
  static Outcome plan(StateView state, Observations observations, List<Candidate> candidates,
      TableRecord table,
      JobRecord job) {
    return new Reshape(state, observations, candidates, table).plan(job.id());
  }

  /** The first change of each range that has the wrong number of copies. */
  static List<Step.Reshaped> preview(StateView state, Observations observations,
      List<Candidate> candidates, TableRecord table) {
    Reshape reshape = new Reshape(state, observations, candidates, table);
    if (table.replication().isRaft()) {
      return RaftMoves.reshape(state, observations, candidates, table, reshape.waits).stream()
          .map(Reshape::asPreview).toList();
    }
    return reshape.changes();
  }

  /** In the form of a binlog table's first step, where the replicas that come or go are learners. */
  private static Step.Reshaped asPreview(Step.Reshaped move) {
    SlotRange range = move.before();
    List<Integer> members = move.after().asRaft().groups().getLast().members();
    List<Integer> replicas = Stream.concat(range.replicas().stream(), members.stream()).distinct().toList();
    List<Integer> staying = members.stream().filter(range.replicas()::contains).toList();
    return new Step.Reshaped(range, new SlotRange(range.from(), range.to(), range.epoch(),
        staying.getFirst(), replicas, without(replicas, staying), range.since()));
  }

  private Outcome plan(long job) {
    if (table.replication().isRaft()) {
      return outcome(job, RaftMoves.reshape(state, observations, candidates, table, waits));
    }
    boolean isKnown = table.ranges().stream().allMatch(settlement::isKnown);
    if (isKnown && table.earlier().isEmpty()) {
      return outcome(job, changes());
    }
    if (settlement.isSettled()) {
      return new Outcome(List.of(new Step.SettleReplicas(job, table.id(), table.changedVersion())), null);
    }
    // The follower that is waited for may be gone for good: then it takes a new one.
    return outcome(job, isKnown && lacksFollowers()
        ? changes().stream().filter(change -> change.takesNothingAway(table.earlier())).toList()
        : List.of());
  }

  private boolean lacksFollowers() {
    return table.ranges().stream().flatMap(range -> PreviousConfiguration.counting(range).stream())
        .anyMatch(this::isLost);
  }

  private Outcome outcome(long job, List<Step.Reshaped> changes) {
    if (!changes.isEmpty()) {
      return new Outcome(List.of(new Step.Reshape(job, table.id(), changes)), null);
    }
    return new Outcome(List.of(), waits.isEmpty() ? null : "waiting for " + String.join(", ", waits));
  }

  private List<Step.Reshaped> changes() {
    List<Step.Reshaped> changes = new ArrayList<>();
    for (SlotRange range : table.ranges()) {
      SlotRange after = next(range);
      if (after != null) {
        changes.add(new Step.Reshaped(range, after));
      }
    }
    return changes;
  }

  /** Null: nothing can be done, or need be. */
  private @Nullable SlotRange next(SlotRange range) {
    if (Elections.isContested(state, range)) {
      waits.add("a leader of " + Settlement.slots(range));
      return null;
    }
    long staying = range.replicas().stream().filter(this::stays).count();
    int surplus = (int) staying - table.replication().replicas();
    return surplus > 0 ? leave(range, surplus) : join(range, -surplus);
  }

  private boolean stays(int node) {
    NodeRecord known = state.node(node);
    return known != null && !known.leaving();
  }

  private SlotRange leave(SlotRange range, int surplus) {
    if (!range.learners().isEmpty()) {
      List<Integer> going = range.learners().stream().sorted(Comparator.comparing(node -> !stays(node)))
          .limit(surplus).toList();
      return with(range, without(range.replicas(), going), without(range.learners(), going));
    }
    List<Integer> going = range.replicas().stream().filter(node -> node != range.leader())
        .sorted(
            Comparator
                .comparing(
                    (Integer node) -> observations.of(node).isAlive() && settlement.isInStep(range, node))
                .thenComparing(node -> -held.getOrDefault(node, 0L)).thenComparing(Comparator.reverseOrder()))
        .limit(surplus).toList();
    going.forEach(node -> held.merge(node, -(long) range.slots(), Long::sum));
    return with(range, range.replicas(), going);
  }

  private @Nullable SlotRange join(SlotRange range, int wanted) {
    List<Integer> learning = range.learners().stream().filter(this::stays).toList();
    // Those on nodes that are removed go last, unless another job sees to it that there are enough others.
    boolean mayGo = wanted == 0 && learning.isEmpty()
        || state.runningJob(table.id(), JobKind.SET_REPLICATION) != null;
    List<Integer> lost = (mayGo ? range.learners() : learning).stream().filter(this::isLost).toList();
    if (!lost.isEmpty()) {
      return with(range, without(range.replicas(), lost), without(range.learners(), lost));
    }
    List<Integer> ready = learning.stream().filter(node -> settlement.isInStep(range, node)).toList();
    if (!ready.isEmpty()) {
      return with(range, range.replicas(), without(range.learners(), ready));
    }
    learning.forEach(node -> waits.add("node " + node + " to catch up on " + Settlement.slots(range)));
    if (wanted == 0) {
      return learning.isEmpty() ? leave(range) : null;
    }
    List<Candidate> free = candidates.stream().filter(node -> !range.replicas().contains(node.node()))
        .toList();
    if (free.size() < wanted) {
      int more = wanted - free.size();
      waits.add(more + (more == 1 ? " more node" : " more nodes") + " for its replicas");
      return null;
    }
    List<Integer> joining = Placement.more(zones(range), wanted, free, held);
    joining.forEach(node -> held.merge(node, (long) range.slots(), Long::sum));
    List<Integer> replicas = new ArrayList<>(range.replicas());
    replicas.addAll(joining);
    List<Integer> learners = new ArrayList<>(range.learners());
    learners.addAll(joining);
    return with(range, replicas, learners);
  }

  /** There are enough without those of which the nodes go. Null: there are none. */
  private @Nullable SlotRange leave(SlotRange range) {
    if (range.isReplicated() && !stays(range.leader())) {
      waits.add("another leader of " + Settlement.slots(range) + ": stop node " + range.leader());
      return null;
    }
    List<Integer> going = range.replicas().stream().filter(node -> !stays(node)).toList();
    return going.isEmpty() || !range.isReplicated() ? null : with(range, range.replicas(), going);
  }

  private List<String> zones(SlotRange range) {
    List<String> zones = new ArrayList<>();
    for (int replica : range.replicas()) {
      NodeRecord node = state.node(replica);
      if (node != null) {
        zones.add(node.info().zone());
      }
    }
    return zones;
  }

  private boolean isLost(int node) {
    return !stays(node) || observations.of(node).health() == Health.DEAD;
  }

  private static SlotRange with(SlotRange range, List<Integer> replicas, List<Integer> learners) {
    return new SlotRange(range.from(), range.to(), range.epoch(), range.leader(), replicas, learners,
        range.since());
  }

  private static List<Integer> without(List<Integer> nodes, List<Integer> going) {
    return nodes.stream().filter(node -> !going.contains(node)).toList();
  }
}
