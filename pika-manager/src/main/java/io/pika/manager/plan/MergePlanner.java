package io.pika.manager.plan;

import io.pika.core.model.RangeChange;
import io.pika.core.model.SlotRange;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.rules.Elections;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plans the next phase of a merge of two key ranges from the table's record and the leader's latest answer. */
final class MergePlanner {
  private final StateView state;
  private final Observations observations;
  private final JobRecord job;
  private final TableRecord table;
  private final SlotRange source;
  private final SlotRange target;
  private final RangeChange.Merge merge;

  MergePlanner(StateView state, Observations observations, JobRecord job, TableRecord table,
      RangeChange.Merge merge) {
    this.state = state;
    this.observations = observations;
    this.job = job;
    this.table = table;
    this.merge = merge;
    this.source = table.table().range(merge.source());
    this.target = table.table().range(merge.target());
  }

  /** The argument says why the job's moves have failed, and is empty if they have not. */
  NewSlots.Outcome plan(String moveError) {
    return switch (merge.phase()) {
      case PREPARE -> prepare(moveError);
      // Requests are waiting, so any obstacle ends the attempt.
      case COPY ->
        source.leader() != target.leader() || hasDeadReplica() || job.status() == JobStatus.CANCELLING
            ? step(advance(RangeChange.Phase.ROLL_BACK))
            : ask(target,
                said -> advance(said.inStep() ? RangeChange.Phase.RETIRE : RangeChange.Phase.ROLL_BACK));
      case RETIRE -> ask(source, said -> said.inStep() ? end("") : null);
      case ROLL_BACK -> ask(target, said -> said.inStep() ? end("") : null);
    };
  }

  private NewSlots.Outcome prepare(String moveError) {
    if (job.status() == JobStatus.CANCELLING || !moveError.isEmpty()) {
      return step(end(moveError));
    }
    if (job.status() == JobStatus.PAUSED) {
      return step(null);
    }
    if (hasDeadReplica()) {
      return step(end("a node with a replica of these ranges is dead"));
    }
    if (source.leader() != target.leader()) {
      List<Move> moves = Moves.chosen(table, slot -> slot == merge.source(), 0, target.leader());
      return step(moves.equals(job.moves())
          ? end("the ranges could not get the same leader")
          : new Step.MoreMoves(job.id(), moves));
    }
    return ask(target, said -> {
      if (said.failed()) {
        return end(said.why());
      }
      return said.inStep() ? advance(RangeChange.Phase.COPY) : null;
    });
  }

  private boolean hasDeadReplica() {
    return Stream.concat(source.replicas().stream(), target.replicas().stream())
        .anyMatch(node -> observations.of(node).health() == Health.DEAD);
  }

  private interface Reaction {
    /** Null: ask again. */
    @Nullable
    Request to(TwinsSaid said);
  }

  /** The order names the table's version, so an answer from before any change of leader or phase is not found. */
  private NewSlots.Outcome ask(SlotRange range, Reaction reaction) {
    NodeRecord leader = state.node(range.leader());
    if (leader == null || Elections.isContested(state, range)) {
      return new NewSlots.Outcome(null, List.of(), "waiting for a leader of " + Settlement.slots(range));
    }
    var order = new TwinsWanted(leader.id(), leader.startedAtMs(), table.id(), 0, 0, table.changedVersion(),
        true);
    TwinsSaid said = observations.twins(order);
    Request next = said == null ? null : reaction.to(said);
    return new NewSlots.Outcome(next, List.of(order),
        next != null ? null : "waiting for node " + leader.id() + (said == null ? "" : ": " + said.why()));
  }

  private static NewSlots.Outcome step(@Nullable Request step) {
    return new NewSlots.Outcome(step, List.of(), null);
  }

  private Request advance(RangeChange.Phase next) {
    return new Step.AdvanceMerge(job.id(), table.changedVersion(), next);
  }

  private Request end(String error) {
    return new Step.EndRangeChange(job.id(), table.changedVersion(), error);
  }
}
