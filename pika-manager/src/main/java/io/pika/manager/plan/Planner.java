package io.pika.manager.plan;

import io.pika.core.model.KeyRanges;
import io.pika.core.model.NodeRole;
import io.pika.core.model.RaftEpoch;
import io.pika.core.model.RangeChange;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.core.model.WalGroup;
import io.pika.manager.plan.Placement.Candidate;
import io.pika.manager.plan.serverless.StoragePlanner;
import io.pika.manager.plan.serverless.WalPlanner;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * From the state, its running jobs and what was observed to the next steps. Looks at running jobs and at nodes,
 * never at all tables, but for the removal of a node, which goes over them once.
 */
public final class Planner {
  private static final int MOVES_A_STEP = 40;

  private final StateView state;
  private final Observations observations;
  private final Rules rules;
  private final List<NodeRecord> nodes;
  private final WalPlanner wal;
  /** Grows while this plan places tables, so that two of them do not choose the same empty node. */
  private final Map<Integer, Long> plannedSlots = new HashMap<>();
  private final Map<Integer, Long> plannedReplicas = new HashMap<>();
  private final List<Request> steps = new ArrayList<>();
  private final List<HandOver> handOvers = new ArrayList<>();
  private final List<Request.Voter> restarts = new ArrayList<>();
  private final List<TwinsWanted> twins = new ArrayList<>();
  private final SortedMap<Long, String> waiting = new TreeMap<>();

  /**
   * What the operator has set.
   *
   * @param minNodes tables are placed only when so many nodes are alive
   * @param defaultTable whether the cluster has the table {@code default}
   */
  public record Rules(int minNodes, DefaultTable defaultTable) {}

  /** Whether the cluster makes the table {@code default} by itself. */
  public enum DefaultTable {
    WANTED, UNWANTED
  }

  /** Tables by id, after a given one; for what goes over many of them. */
  public interface Tables {
    Iterable<TableRecord> after(int id);
  }

  private Planner(StateView state, Observations observations, Rules rules) {
    this.state = state;
    this.observations = observations;
    this.rules = rules;
    this.nodes = state.nodes();
    this.wal = new WalPlanner(state, observations::status);
  }

  public static Plan plan(StateView state, Collection<JobRecord> runningJobs, Tables tables,
      Observations observations, Rules rules) {
    Planner planner = new Planner(state, observations, rules);
    planner.planDefaultTable();
    runningJobs.forEach(job -> planner.planJob(job, runningJobs, tables));
    planner.steps.addAll(new RaftPlanner(state, observations).plan());
    return new Plan(List.copyOf(planner.steps), List.copyOf(planner.handOvers),
        List.copyOf(planner.restarts), List.copyOf(planner.twins), planner.waiting);
  }

  private void planDefaultTable() {
    if (rules.defaultTable() == DefaultTable.WANTED && !state.cluster().defaultTableMade()
        && candidates().size() >= rules.minNodes()) {
      steps.add(new Request.CreateDefaultTable());
    }
  }

  private void planJob(JobRecord job, Collection<JobRecord> jobs, Tables tables) {
    switch (job.step()) {
      case PLACE -> place(job);
      case CONFIRM -> confirm(job);
      case ANNOUNCE -> announce(job);
      case PURGE -> purge(job);
      case REPLACE -> replace(job, tables);
      case RESHAPE -> reshape(job);
      case EVACUATE -> evacuate(job, tables);
      case MOVE, TAKE_BACK -> move(job, jobs, tables);
      case RESTART -> restart(job, jobs, tables);
      case DOUBLE, SPLIT -> addSlots(job, jobs);
      case MERGE -> merge(job, jobs);
      case RUN -> reportRetry(job);
      case ACCEPT, RESERVE, CHANGE, MARK, PLAN -> throw new IllegalStateException(
          "job " + job.id() + " is at step " + job.step()
              + ", which should have ended when the job was accepted");
    }
  }

  private void reportRetry(JobRecord job) {
    if (!job.task().waiting().isEmpty()) {
      waiting.put(job.id(), job.task().waiting());
    }
  }

  private List<Candidate> candidates() {
    return Placement.candidates(state, observations).stream()
        .map(known -> new Candidate(known.node(), known.load() + plannedSlots.getOrDefault(known.node(), 0L),
            known.held() + plannedReplicas.getOrDefault(known.node(), 0L), known.zone()))
        .toList();
  }

  /** Where a table would be placed that is not there yet; nowhere while too few nodes are alive. */
  public static List<SlotRange> preview(StateView state, Observations observations, Rules rules, int slots,
      Replication replication) {
    List<Candidate> candidates = new Planner(state, observations, rules).candidates();
    return candidates.size() < Math.max(replication.replicas(), rules.minNodes())
        ? List.of()
        : placement(state, slots, replication, candidates);
  }

  private static List<SlotRange> placement(StateView state, int slots, Replication replication,
      List<Candidate> candidates) {
    return replication.isRaft()
        ? new RaftSets(state.replicatedTables()).place(slots, replication.replicas(), candidates)
        : Placement.place(slots, replication.replicas(), candidates);
  }

  /** What would be done first for a table that is to have another number of copies. */
  public static List<Step.Reshaped> preview(StateView state, Observations observations, Rules rules,
      TableRecord wanted) {
    return Reshape.preview(state, observations, new Planner(state, observations, rules).candidates(), wanted);
  }

  private void place(JobRecord job) {
    TableRecord table = state.table(job.subject());
    List<Candidate> candidates = candidates();
    int replicas = table == null ? 1 : table.replication().replicas();
    int needed = Math.max(replicas, rules.minNodes());
    if (candidates.size() < needed) {
      waiting.put(job.id(),
          "waiting for nodes: " + candidates.size() + " of at least " + needed + " are alive");
    } else if (table != null) {
      List<SlotRange> ranges = placement(state, table.slots(), table.replication(), candidates);
      ranges.forEach(range -> {
        plannedSlots.merge(range.leader(), (long) range.slots(), Long::sum);
        if (range.isReplicated()) {
          range.replicas().forEach(node -> plannedReplicas.merge(node, (long) range.slots(), Long::sum));
        }
      });
      steps.add(new Step.PlaceTable(job.id(), ranges));
    }
  }

  /** A leader that died before it knew of the table loses nothing: its ranges go elsewhere. */
  private void confirm(JobRecord job) {
    TableRecord table = state.table(job.subject());
    if (table == null) {
      return;
    }
    if (table.ranges().stream().anyMatch(range -> range.isRaft() && RaftEpoch.term(range.epoch()) == 0)) {
      waiting.put(job.id(), "waiting for its raft groups to elect leaders");
      return;
    }
    TreeSet<Integer> leaders = new TreeSet<>();
    TreeSet<Integer> replaceable = new TreeSet<>();
    table.ranges().forEach(range -> {
      leaders.add(range.leader());
      if (!range.isReplicated()) {
        replaceable.add(range.leader());
      }
    });
    List<Integer> late = leaders.stream().filter(leader -> !hasApplied(leader, job.version())).toList();
    if (late.isEmpty()) {
      steps.add(new Step.MakeReady(job.id()));
      return;
    }
    List<Integer> lost = late.stream().filter(replaceable::contains).filter(this::isLost).toList();
    List<Candidate> candidates = candidates();
    if (!lost.isEmpty() && !candidates.isEmpty()) {
      List<SlotRange> ranges = table.ranges();
      for (int node : lost) {
        ranges = Placement.replace(ranges, node, candidates);
      }
      steps.add(new Step.PlaceTable(job.id(), ranges));
    } else {
      waitFor(job, late, "to load the table");
    }
  }

  private boolean isLost(int node) {
    NodeRecord known = state.node(node);
    return known == null || known.leaving() || observations.of(node).health() == Health.DEAD;
  }

  /** Nodes that are not alive hear of it when they come back, before they serve. */
  private void announce(JobRecord job) {
    List<Integer> late = nodes.stream().filter(node -> hasYetToLearn(node, job)).map(NodeRecord::id).toList();
    if (late.isEmpty()) {
      steps.add(new Step.FinishJob(job.id(), unconfirmed(job)));
    } else {
      waitFor(job, late, "to apply the change");
    }
  }

  /** A node that is only cut off from the manager still serves its clients with a table's old settings. */
  private int unconfirmed(JobRecord job) {
    return job.kind().steps().getFirst() != JobStep.CHANGE
        ? 0
        : (int) nodes.stream().filter(node -> !node.has(NodeRole.COMPUTE) && node.info().acceptsClients()
            && !hasApplied(node.id(), job.version())).count();
  }

  /** Compute nodes come and go, so no job waits for them. */
  private boolean hasYetToLearn(NodeRecord node, JobRecord job) {
    return !node.has(NodeRole.COMPUTE) && observations.of(node.id()).isAlive()
        && !hasApplied(node.id(), job.version());
  }

  private void purge(JobRecord job) {
    TableRecord table = state.table(job.subject());
    if (table != null && table.isServerless()) {
      new StoragePlanner(state, observations::status).pendingDeletion(table).ifPresentOrElse(
          what -> waiting.put(job.id(), "waiting for " + what),
          () -> purge(job, node -> hasYetToLearn(node, job)));
    } else {
      purge(job, node -> node.has(NodeRole.DATA)
          ? !observations.of(node.id()).purged().contains(job.subject())
          : hasYetToLearn(node, job));
    }
  }

  /** Also a node that is dead has data, until the operator says that it is gone for good. */
  private void purge(JobRecord job, Predicate<NodeRecord> isLate) {
    List<Integer> late = nodes.stream().filter(isLate).map(NodeRecord::id).toList();
    if (late.isEmpty()) {
      steps.add(new Step.RemoveTable(job.id()));
    } else {
      boolean dead = late.stream().anyMatch(node -> observations.of(node).health() == Health.DEAD);
      waitFor(job, late, "to delete its data" + (dead ? "; remove the node if it is permanently lost" : ""));
    }
  }

  private void replace(JobRecord job, Tables tables) {
    if (state.tableOfCompute(job.subject()) != null) {
      waiting.put(job.id(), "waiting for the tables of node " + job.subject() + " to suspend");
      return;
    }
    if (state.slotsLed(job.subject()) == 0) {
      steps.add(new Step.ForgetNode(job.id()));
      return;
    }
    if (candidates().isEmpty()) {
      waiting.put(job.id(), "waiting for a live node to take over the slots of node " + job.subject());
      return;
    }
    List<Step.Placed> moves = new ArrayList<>();
    int cursor = job.cursor();
    for (TableRecord table : tables.after(cursor)) {
      if (table.ranges().stream().anyMatch(range -> range.leader() == job.subject())) {
        List<Candidate> swept = Placement.swept(candidates(), table, observations);
        if (swept.isEmpty()) {
          waiting.put(job.id(), "waiting for a node to delete its old slots of table " + table.name());
          return;
        }
        List<SlotRange> ranges = Placement.replace(alone(table), job.subject(), swept);
        ranges.stream().filter(range -> !table.ranges().contains(range))
            .forEach(range -> plannedSlots.merge(range.leader(), (long) range.slots(), Long::sum));
        moves.add(new Step.Placed(table.id(), table.ranges(), ranges));
      }
      cursor = table.id();
      if (moves.size() == MOVES_A_STEP) {
        break;
      }
    }
    steps.add(new Step.ReplaceRanges(job.id(), moves, cursor));
  }

  private void reshape(JobRecord job) {
    TableRecord table = state.table(job.subject());
    if (table == null) {
      return;
    }
    if (reshape(job, table)) {
      steps.add(new Step.EndReshape(job.id()));
    }
  }

  /** Whether there is nothing to do for the table, nor to wait for. */
  private boolean reshape(JobRecord job, TableRecord table) {
    Reshape.Outcome outcome = Reshape.plan(state, observations, candidates(), table, job);
    steps.addAll(outcome.steps());
    if (outcome.waiting() != null) {
      waiting.putIfAbsent(job.id(), outcome.waiting());
    }
    return outcome.steps().isEmpty() && outcome.waiting() == null;
  }

  /** Some tables at a time. */
  private void evacuate(JobRecord job, Tables tables) {
    int busy = 0;
    for (TableRecord table : tables.after(-1)) {
      if (busy == MOVES_A_STEP || state.replicasHeld(job.subject()) == 0) {
        break;
      }
      if (table.isReplicated() && table.ranges().stream()
          .anyMatch(range -> range.isReplicated() && range.replicas().contains(job.subject()))) {
        reshape(job, table);
        busy++;
      }
    }
    if (busy == 0) {
      steps.add(new Step.EndEvacuation(job.id()));
    }
  }

  private void move(JobRecord job, Collection<JobRecord> jobs, Tables tables) {
    String leftOver = relocate(job, jobs);
    if (leftOver != null) {
      endMoves(job, leftOver, tables);
    }
  }

  /** Plans the job's moves, and returns {@link Relocation.Outcome#leftOver}. */
  private @Nullable String relocate(JobRecord job, Collection<JobRecord> jobs) {
    Relocation.Outcome outcome = Relocation.plan(state, observations, job, table -> ahead(table, job, jobs));
    steps.addAll(outcome.steps());
    handOvers.addAll(outcome.handOvers());
    if (outcome.waiting() != null) {
      waiting.put(job.id(), outcome.waiting());
    }
    return outcome.leftOver();
  }

  /** What is closed comes first; else nodes make the new slots of one table at a time. */
  private void addSlots(JobRecord job, Collection<JobRecord> jobs) {
    TableRecord table = state.table(job.subject());
    if (table != null && (table.coming() > 0 || hasTurn(table, job, jobs))) {
      add(job, NewSlots.plan(state, observations, job, table));
    }
  }

  private void merge(JobRecord job, Collection<JobRecord> jobs) {
    TableRecord table = state.table(job.subject());
    KeyRanges ranges = table == null ? null : table.keyRanges();
    if (table == null || ranges == null || !(ranges.change() instanceof RangeChange.Merge merge)) {
      return;
    }
    String moveError = "";
    if (merge.phase() == RangeChange.Phase.PREPARE) {
      moveError = hasTurn(table, job, jobs) ? relocate(job, jobs) : null;
    }
    if (moveError != null) {
      add(job, new MergePlanner(state, observations, job, table, merge).plan(moveError));
    }
  }

  private boolean hasTurn(TableRecord table, JobRecord job, Collection<JobRecord> jobs) {
    JobRecord other = ahead(table, job, jobs);
    other = other != null
        ? other
        : jobs.stream().filter(each -> each.id() < job.id() && each.step().repartitions()).findFirst()
            .orElse(null);
    if (other != null && job.status() == JobStatus.RUNNING) {
      waiting.put(job.id(), "waiting for job " + other.id());
      return false;
    }
    return true;
  }

  private void add(JobRecord job, NewSlots.Outcome outcome) {
    if (outcome.step() != null) {
      steps.add(outcome.step());
    }
    twins.addAll(outcome.wanted());
    if (outcome.waiting() != null) {
      waiting.put(job.id(), outcome.waiting());
    }
  }

  /** One job at a time changes the replicas of a table: those that cannot be paused first, then the oldest. */
  private static @Nullable JobRecord ahead(TableRecord table, JobRecord job, Collection<JobRecord> jobs) {
    return jobs.stream().filter(other -> other.id() != job.id() && switch (other.step()) {
      case RESHAPE -> other.subject() == table.id();
      case EVACUATE -> table.ranges().stream()
          .anyMatch(range -> range.isReplicated() && range.replicas().contains(other.subject()));
      case MOVE, RESTART, TAKE_BACK -> other.id() < job.id()
          && other.moves().stream().anyMatch(move -> move.table() == table.id() && move.isLeft(table));
      case DOUBLE, SPLIT, MERGE -> other.id() < job.id() && other.subject() == table.id();
      case RESERVE, PLACE, CONFIRM, ANNOUNCE, CHANGE, MARK, PURGE, REPLACE, PLAN, ACCEPT, RUN -> false;
    }).findFirst().orElse(null);
  }

  /**
   * The process that was there when the job began is told to end when nobody needs it. Whether it was is read from its
   * registration, so that the next manager goes on from there.
   */
  private void restart(JobRecord job, Collection<JobRecord> jobs, Tables tables) {
    NodeRecord node = state.node(job.subject());
    if (node == null || job.status() == JobStatus.CANCELLING) {
      steps.add(new Step.EndMoves(job.id(), node == null ? "the node was removed" : ""));
      return;
    }
    Observed observed = observations.of(node.id());
    boolean isNew = node.registeredVersion() >= job.version();
    if (job.status() == JobStatus.PAUSED || !isNew && observed.isAlive() && !isFree(job, jobs, tables)) {
      return;
    }
    String missing = observed.isAlive()
        ? Restarting.missing(tables.after(-1), observations, node.id())
        : null;
    Optional<WalGroup> degraded = isNew ? wal.laggingOn(node.id()) : wal.delayingRestartOf(node.id());
    if (missing != null) {
      waiting.put(job.id(), "waiting for " + missing);
    } else if (observed.isAlive() && degraded.isPresent()) {
      waiting.put(job.id(), "waiting for WAL group " + degraded.get().id() + " to be healthy");
    } else if (isNew && observed.serves()) {
      steps.add(new Step.NodeIsBack(job.id()));
    } else {
      waiting.put(job.id(), "waiting for node " + node.id() + " to come back"
          + (observed.isAlive() ? "" : ", no heartbeat for " + observed.silentMs() / 1000 + " s"));
      if (!isNew && observed.isAlive()) {
        restarts.add(new Request.Voter(node.id(), node.startedAtMs()));
      }
    }
  }

  /** Whether others lead all of the node's slots that they have copies of. */
  private boolean isFree(JobRecord job, Collection<JobRecord> jobs, Tables tables) {
    Relocation.Outcome outcome = Relocation.plan(state, observations, job, table -> ahead(table, job, jobs));
    steps.addAll(outcome.steps());
    handOvers.addAll(outcome.handOvers());
    if (outcome.waiting() != null) {
      waiting.put(job.id(), outcome.waiting());
    }
    if (outcome.leftOver() == null) {
      return false;
    }
    List<Move> more = Restarting.away(tables.after(-1), observations, job.subject());
    if (!more.isEmpty()) {
      // Those before are kept as far as there is room: they are what the node gets back.
      steps.add(new Step.MoreMoves(job.id(),
          Stream.concat(more.stream(), job.moves().stream()).limit(JobRecord.MOST_MOVES).toList()));
    }
    return more.isEmpty();
  }

  /** A node is drained when it has nothing, whatever came to it meanwhile and whichever targets were lost. */
  private void endMoves(JobRecord job, String leftOver, Tables tables) {
    boolean drains = job.kind().emptiesANode() && job.status() != JobStatus.CANCELLING;
    boolean isEmpty = state.slotsLed(job.subject()) + state.replicasHeld(job.subject()) == 0;
    if (drains && isEmpty && waitsForOtherRoles(job)) {
      return;
    }
    if (!drains || isEmpty) {
      steps.add(new Step.EndMoves(job.id(), drains ? lostSuccessor(job) : leftOver));
      return;
    }
    if (job.status() == JobStatus.PAUSED) {
      return;
    }
    List<Move> moves = Draining.plan(tables.after(-1), candidates(), job.subject(), job.successor());
    if (moves.isEmpty()) {
      waiting.put(job.id(),
          "waiting for more nodes: the remaining nodes already have replicas of these slots");
    } else {
      steps.add(new Step.MoreMoves(job.id(), moves));
    }
  }

  /** The slots that a lost successor could not take have gone to other nodes. Empty if the job has no such successor. */
  private String lostSuccessor(JobRecord job) {
    return job.kind() == JobKind.REPLACE_NODE && isLost(job.successor())
        ? "node " + job.successor() + " is lost, so node " + job.subject() + " is drained but not replaced"
        : "";
  }

  /** Whether a node that is being drained still works as a compute node, or a WAL or storage server. */
  private boolean waitsForOtherRoles(JobRecord job) {
    int node = job.subject();
    if (state.tableOfCompute(node) != null) {
      waiting.put(job.id(), "waiting for the tables of node " + node + " to move");
      return true;
    }
    Optional<WalGroup> group = wal.stillUsing(node);
    if (group.isEmpty() && state.serverless().countOfStorage(node) == 0) {
      return false;
    }
    waiting.put(job.id(), "waiting for another node to replace node " + node
        + group.map(each -> " in WAL group " + each.id()).orElse(" as a storage server"));
    return true;
  }

  /** A table that is being dropped elects no leaders any more: there it does not matter who else had a replica. */
  private static List<SlotRange> alone(TableRecord table) {
    return table.state() != TableState.DROPPING
        ? table.ranges()
        : table.ranges().stream().map(range -> new SlotRange(range.from(), range.to(), range.epoch(),
            range.leader(), List.of(range.leader()))).toList();
  }

  private boolean hasApplied(int node, long version) {
    return state.node(node) != null && observations.of(node).appliedVersion() >= version;
  }

  private void waitFor(JobRecord job, List<Integer> late, String what) {
    String others = late.size() == 1 ? "" : " and " + (late.size() - 1) + " more";
    int first = late.getFirst();
    NodeRecord node = state.node(first);
    Observed observed = observations.of(first);
    String health = observed.isAlive()
        ? ""
        : " (" + (observed.health() == Health.DEAD ? "dead" : "suspect") + ", no heartbeat for "
            + observed.silentMs() / 1000 + " s)";
    waiting.put(job.id(),
        "waiting for " + (node == null ? "node " + first : node.label()) + health + others + " " + what);
  }
}
