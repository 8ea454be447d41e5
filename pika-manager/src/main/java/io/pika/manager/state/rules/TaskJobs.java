package io.pika.manager.state.rules;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Decides the start, the progress and the end of jobs that run a task: branches, recoveries and backups. */
final class TaskJobs {
  private TaskJobs() {}

  static Decision start(StateView state, JobRequest.StartTask start, long nowMs) {
    if (state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      return new Decision.Rejected(FeatureLevels.notFinalized("backups"));
    }
    JobRecord job = Moving.job(state, start.kind(), start.table(), start.name(), start.origin(), nowMs)
        .with(TaskState.NONE.with(start.values()));
    return new Decision.Accepted(
        List.of(new Change.CountersPut(state.counters().jobTaken()), new Change.JobPut(job)), job.id());
  }

  /** Applies the rules of an ordinary creation, then replaces its job and holds the table back. */
  static Decision restore(StateView state, JobRequest.RestoreTable restore, long nowMs) {
    if (state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      return new Decision.Rejected(FeatureLevels.notFinalized("restores"));
    }
    String replaced = restore.values().get(Exchanges.REPLACES);
    Refusal refusal = replaced != null
        ? Exchanges.restoreRefusal(state, Integer.parseInt(replaced))
        : restore.lineage().expiresAtMs() == 0
            ? null
            : IdentityChanges.levelRefusal(state, "expiring branches");
    TableRecord target = replaced == null ? null : state.table(Integer.parseInt(replaced));
    if (refusal == null && target != null) {
      refusal = ReplacedStates.keepRefusal(state, target, restore.lineage());
    }
    if (refusal != null) {
      return new Decision.Rejected(refusal);
    }
    Decision creation = switch (restore.table()) {
      case JobRequest.CreateTable classic -> Decider.createWithAnySlotCount(state, classic, nowMs);
      case JobRequest.CreateServerlessTable serverless ->
        ServerlessTables.createWithAnySlotCount(state, serverless, nowMs);
    };
    if (!(creation instanceof Decision.Accepted accepted)) {
      return creation;
    }
    List<Change> changes = new ArrayList<>();
    for (Change change : accepted.changes()) {
      if (change instanceof Change.TablePut(TableRecord table)) {
        changes.add(new Change.TablePut(table.withState(TableState.CREATING, state.nextVersion())
            .with(table.details().with(restore.lineage()))));
        changes.add(new Change.JobPut(restoreJob(state, restore, table, nowMs)));
      } else if (!(change instanceof Change.JobPut)) {
        changes.add(change);
      }
    }
    return new Decision.Accepted(changes, accepted.answer());
  }

  private static JobRecord restoreJob(StateView state, JobRequest.RestoreTable restore, TableRecord table,
      long nowMs) {
    JobRecord job = Moving.job(state, restore.kind(), table.id(), table.name(), restore.origin(), nowMs)
        .with(TaskState.NONE.with(restore.values()));
    return table.isPlaced() && job.step() == JobStep.PLACE
        ? job.next(JobStep.CONFIRM, job.version(), nowMs).next(JobStep.RUN, job.version(), nowMs)
        : job;
  }

  static Decision advance(StateView state, JobRecord job, Step.OfTask report, long nowMs) {
    return switch (report) {
      case Step.SaveTask save -> new Decision.Accepted(
          save.task().equals(job.task())
              ? List.of()
              : List.of(new Change.JobPut(
                  job.with(save.task()).holding(job.heldTables()).withPriority(job.priority()))),
          job.id());
      case Step.DataRestored data -> new Decision.Accepted(
          List.of(new Change.TablePut(withData(state, target(state, job), data))), job.id());
      case Step.FinishTask _ when RegionRoles.isOvertaken(state, job.task().values()) ->
        abort(state, job.failed("this cluster is no longer a standby", nowMs), nowMs);
      case Step.FinishTask finish when Exchanges.isExchange(job) ->
        exchange(state, job, finish.task(), nowMs);
      case Step.FinishTask finish -> job.kind().restoresTable()
          ? JobSteps.open(state, job.with(finish.task()), target(state, job), nowMs)
          : new Decision.Accepted(JobSteps.over(state, job.with(finish.task()).done(nowMs)), job.id());
      case Step.FailTask fail -> abort(state, job.failed(fail.error(), nowMs), nowMs);
    };
  }

  private static Decision exchange(StateView state, JobRecord job, TaskState task, long nowMs) {
    List<Change> changes = new ArrayList<>(Exchanges.finish(state, job, nowMs));
    if (changes.isEmpty()) {
      return abort(state, job.failed("the table was dropped", nowMs), nowMs);
    }
    changes.addAll(job.kind().restoresTable()
        ? ReplacedStates.planDrop(state,
            job.with(task).holding(job.heldTables()).next(JobStep.ANNOUNCE, state.nextVersion(), nowMs))
        : JobSteps.over(state, job.with(task).done(nowMs)));
    return new Decision.Accepted(changes, job.id());
  }

  /** Epochs never decrease within a slot, so a serverless table continues above the epochs in its data. */
  private static TableRecord withData(StateView state, TableRecord table, Step.DataRestored data) {
    long version = state.nextVersion();
    Lineage lineage = Objects.requireNonNull(table.details().lineage());
    TableRecord after = table.with(table.details().with(lineage.at(data.atMs())));
    if (!table.isServerless()) {
      return after;
    }
    long epoch = Math.max(table.epoch(), data.epoch() + 1);
    return after
        .with(table.asServerless()
            .with(Activations.withUnknownExpiry(state, Activation.of(Phase.SUSPENDED, data.keys()))), version)
        .withRanges(Activations.ranges(table.slots(), epoch, SlotRange.NO_LEADER), version);
  }

  static Decision hold(StateView state, JobRecord job, Request.Hold hold, long nowMs) {
    if (job.step() == JobStep.ANNOUNCE) {
      return new Decision.Rejected(Refusal.conflict("job_over", "table " + job.name() + " is already ready",
          "drop it if you do not need it"));
    }
    return hold == Request.Hold.CANCEL
        ? abort(state, job.over(JobStatus.CANCELLED, "", nowMs), nowMs)
        : new Decision.Rejected(Refusal.conflict("job_cannot_be_held",
            "job " + job.id() + " cannot be paused or resumed", "it can be cancelled"));
  }

  /** A partly restored table is dropped in the same transaction, so its name is free when the job is seen to end. */
  private static Decision abort(StateView state, JobRecord ended, long nowMs) {
    List<Change> changes = new ArrayList<>();
    if (ended.kind().restoresTable()) {
      JobRequest.DropTable drop = new JobRequest.DropTable(ended.subject(), JobRecord.Origin.MANAGER);
      changes.addAll(Decider.drop(state, target(state, ended), drop, nowMs).changes());
      changes.removeIf(change -> change instanceof Change.JobPut put && put.job().id() == ended.id());
    }
    changes.addAll(JobSteps.over(state, ended));
    return new Decision.Accepted(changes, ended.id());
  }

  private static TableRecord target(StateView state, JobRecord job) {
    return Objects.requireNonNull(state.table(job.subject()),
        "dropping the table ends the job that restores it");
  }
}
