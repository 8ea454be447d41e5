package io.pika.manager.state.rules;

import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Takes jobs from step to step. A step whose job has gone on in the meantime (the plan was made on an older state)
 * changes nothing.
 */
final class JobSteps {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);

  private JobSteps() {}

  static Decision decide(StateView state, Step step, long nowMs) {
    JobRecord job = state.job(step.job());
    if (job == null || !job.isRunning()) {
      return NOTHING;
    }
    return switch (step) {
      case Step.OfTask report ->
        job.step() == JobStep.RUN ? TaskJobs.advance(state, job, report, nowMs) : NOTHING;
      case Step.PlaceTable place -> place(state, job, place, nowMs);
      case Step.MakeReady ready -> makeReady(state, job, nowMs);
      case Step.RemoveTable remove -> removeTable(state, job, nowMs);
      case Step.ForgetNode forget -> finished(state, job, new Change.NodeGone(job.subject()),
          job.step() == JobStep.REPLACE && state.slotsLed(job.subject()) == 0, nowMs);
      case Step.FinishJob finish ->
        job.step() == JobStep.ANNOUNCE ? finish(state, job, finish, nowMs) : NOTHING;
      case Step.ReplaceRanges replace -> replace(state, job, replace);
      case Step.Reshape reshape -> Reshaping.reshape(state, job, reshape);
      case Step.SettleReplicas settle -> Reshaping.settle(state, job, settle);
      case Step.EndEvacuation end -> job.step() != JobStep.EVACUATE
          ? NOTHING
          : new Decision.Accepted(
              List.of(new Change.JobPut(job.next(JobStep.REPLACE, job.version(), nowMs))), job.id());
      case Step.EndReshape end -> Reshaping.end(state, job, nowMs);
      case Step.NodeIsBack back -> Restarts.back(job, nowMs);
      case Step.MoreMoves more -> Moving.more(job, more);
      case Step.CloseSlots close -> SlotSplits.close(state, job, close);
      case Step.AddSlots add -> SlotSplits.add(state, job, add, nowMs);
      case Step.AdvanceMerge advance -> RangeTables.advanceMerge(state, job, advance);
      case Step.EndRangeChange end -> RangeTables.end(state, job, end, nowMs);
      case Step.EndDoubling end -> endDoubling(state, job, nowMs);
      case Step.EndMoves end -> endMoves(state, job, end, nowMs);
    };
  }

  private static Decision finish(StateView state, JobRecord job, Step.FinishJob finish, long nowMs) {
    JobRecord ended = finish.unconfirmed() == 0
        ? job
        : job.with(
            job.task()
                .with(Map.of(TaskState.RESULT + "unconfirmed", Integer.toString(finish.unconfirmed()))));
    List<Change> changes = new ArrayList<>(ReplacedStates.dropPlanned(state, job, nowMs));
    changes.addAll(over(state, ended.done(nowMs)));
    return new Decision.Accepted(changes, job.id());
  }

  /** The first placement, or another one because a leader died before it knew of the table. */
  private static Decision place(StateView state, JobRecord job, Step.PlaceTable place, long nowMs) {
    TableRecord table = state.table(job.subject());
    if (table == null || table.state() != TableState.CREATING
        || job.step() != JobStep.PLACE && job.step() != JobStep.CONFIRM
        || !place.ranges().stream().flatMap(range -> range.replicas().stream())
            .allMatch(replica -> stays(state, replica))) {
      return NOTHING;
    }
    long version = state.nextVersion();
    JobRecord after = job.step() == JobStep.PLACE
        ? job.next(JobStep.CONFIRM, version, nowMs)
        : job.waitingFor(version, -1);
    if (table.replication().isRaft()) {
      return new Decision.Accepted(Stream.concat(RaftTables.store(state, table, place.ranges()).stream(),
          Stream.of(new Change.JobPut(after))).toList(), job.id());
    }
    return new Decision.Accepted(
        List.of(new Change.TablePut(table.withRanges(decided(place.ranges(), version), version)),
            new Change.JobPut(after)),
        job.id());
  }

  private static List<SlotRange> decided(List<SlotRange> ranges, long version) {
    return ranges.stream()
        .map(range -> range.isReplicated() && range.since() == 0 ? range.decidedAt(version) : range).toList();
  }

  static boolean stays(StateView state, int nodeId) {
    NodeRecord node = state.node(nodeId);
    return node != null && node.takesSlots();
  }

  private static Decision makeReady(StateView state, JobRecord job, long nowMs) {
    TableRecord table = state.table(job.subject());
    if (table == null || table.state() != TableState.CREATING || job.step() != JobStep.CONFIRM) {
      return NOTHING;
    }
    if (job.kind().restoresTable()) {
      return new Decision.Accepted(List.of(new Change.JobPut(job.next(JobStep.RUN, job.version(), nowMs))),
          job.id());
    }
    return open(state, job, table, nowMs);
  }

  /** Lets clients use a new table. */
  static Decision open(StateView state, JobRecord job, TableRecord table, long nowMs) {
    long version = state.nextVersion();
    return new Decision.Accepted(List.of(new Change.TablePut(table.withState(TableState.READY, version)),
        new Change.JobPut(job.next(JobStep.ANNOUNCE, version, nowMs))), job.id());
  }

  /** What is attached to it goes first, as much at a time as fits into a transaction. */
  private static Decision removeTable(StateView state, JobRecord job, long nowMs) {
    List<Change> attached = job.step() == JobStep.PURGE
        ? AttachmentChanges.removal(state, job.subject())
        : List.of();
    return attached.isEmpty()
        ? finished(state, job, new Change.TableGone(job.subject()), job.step() == JobStep.PURGE, nowMs)
        : new Decision.Accepted(attached, job.id());
  }

  private static Decision finished(StateView state, JobRecord job, Change last, boolean due, long nowMs) {
    if (!due) {
      return NOTHING;
    }
    List<Change> changes = new ArrayList<>();
    changes.add(last);
    changes.addAll(over(state, job.done(nowMs)));
    return new Decision.Accepted(changes, job.id());
  }

  /** A node that another one has taken the place of is forgotten with it. */
  private static Decision endMoves(StateView state, JobRecord job, Step.EndMoves end, long nowMs) {
    JobRecord ended = Moving.ended(job,
        end.leftOver().isEmpty() ? Moving.shortfall(state, job) : end.leftOver(),
        nowMs);
    boolean isReplaced = job.kind() == JobKind.REPLACE_NODE && ended.status() == JobStatus.DONE;
    if (!job.step().moves() || isReplaced && !isEmpty(state, job.subject())) {
      return NOTHING;
    }
    List<Change> changes = new ArrayList<>();
    if (isReplaced) {
      changes.add(new Change.NodeGone(job.subject()));
    }
    changes.addAll(over(state, ended));
    return new Decision.Accepted(changes, job.id());
  }

  private static Decision endDoubling(StateView state, JobRecord job, long nowMs) {
    TableRecord table = state.table(job.subject());
    return table == null || job.step() != JobStep.DOUBLE || !SlotSplits.isOver(table, job)
        ? NOTHING
        : new Decision.Accepted(over(state, Moving.ended(job, "", nowMs)), job.id());
  }

  private static boolean isEmpty(StateView state, int node) {
    return state.slotsLed(node) + state.replicasHeld(node) == 0;
  }

  private static Decision replace(StateView state, JobRecord job, Step.ReplaceRanges replace) {
    if (job.step() != JobStep.REPLACE || replace.cursor() <= job.cursor()) {
      return NOTHING;
    }
    long version = state.nextVersion();
    List<Change> changes = new ArrayList<>();
    for (Step.Placed placed : replace.moves()) {
      TableRecord table = state.table(placed.table());
      if (table != null && !table.ranges().equals(placed.before())) {
        // Another job came first in this pass.
        return NOTHING;
      }
      if (table != null) {
        changes.add(new Change.TablePut(table.withRanges(placed.ranges(), version)));
      }
    }
    changes.add(new Change.JobPut(job.waitingFor(version, replace.cursor())));
    return new Decision.Accepted(changes, job.id());
  }

  /** A job that is over; the oldest ones make room for it. */
  static List<Change> over(StateView state, JobRecord job) {
    if (job.isHidden()) {
      // Views come and go all the time, and would push other jobs out of the history.
      return new ArrayList<>(List.of(new Change.JobGone(job.id())));
    }
    List<Change> changes = new ArrayList<>(List.of(new Change.JobPut(job)));
    state.surplusJobs().forEach(surplus -> changes.add(new Change.JobGone(surplus.id())));
    return changes;
  }
}
