package io.pika.manager.state.job;

import io.pika.core.rate.WorkKind;
import java.util.List;

/** What a job does, and its steps in their order; the first one is carried out with accepting the job. */
public enum JobKind {
  CREATE_TABLE(JobStep.RESERVE, JobStep.PLACE, JobStep.CONFIRM, JobStep.ANNOUNCE),
  DROP_TABLE(JobStep.MARK, JobStep.PURGE),
  RENAME_TABLE(JobStep.CHANGE, JobStep.ANNOUNCE),
  SET_PASSWORD(JobStep.CHANGE, JobStep.ANNOUNCE),
  REMOVE_PASSWORD(JobStep.CHANGE, JobStep.ANNOUNCE),
  BLOCK_TABLE(JobStep.CHANGE, JobStep.ANNOUNCE),
  UNBLOCK_TABLE(JobStep.CHANGE, JobStep.ANNOUNCE),
  SET_CROSS_SLOT(JobStep.CHANGE, JobStep.ANNOUNCE),
  SET_REPLICATION(JobStep.CHANGE, JobStep.RESHAPE, JobStep.ANNOUNCE),
  REMOVE_NODE(JobStep.MARK, JobStep.EVACUATE, JobStep.REPLACE),
  MOVE_SLOTS(JobStep.PLAN, JobStep.MOVE),
  DRAIN_NODE(JobStep.PLAN, JobStep.MOVE),
  REPLACE_NODE(JobStep.PLAN, JobStep.MOVE),
  RESTART_NODE(JobStep.PLAN, JobStep.RESTART, JobStep.TAKE_BACK),
  REBALANCE(JobStep.PLAN, JobStep.MOVE),
  DOUBLE_SLOTS(JobStep.PLAN, JobStep.DOUBLE),
  SPLIT_RANGE(JobStep.PLAN, JobStep.SPLIT),
  MERGE_RANGES(JobStep.PLAN, JobStep.MERGE),
  SET_BALANCING(JobStep.CHANGE, JobStep.ANNOUNCE),
  BRANCH_TABLE(JobStep.RESERVE, JobStep.RUN, JobStep.ANNOUNCE),
  RECOVER_TABLE(JobStep.RESERVE, JobStep.RUN, JobStep.ANNOUNCE),
  RESTORE_BACKUP(JobStep.RESERVE, JobStep.PLACE, JobStep.CONFIRM, JobStep.RUN, JobStep.ANNOUNCE),
  CREATE_BACKUP(JobStep.ACCEPT, JobStep.RUN),
  VERIFY_BACKUP(JobStep.ACCEPT, JobStep.RUN),
  DELETE_BACKUP(JobStep.ACCEPT, JobStep.RUN),
  DELETE_PREFIX(JobStep.ACCEPT, JobStep.RUN),
  SWAP_DATABASES(JobStep.ACCEPT, JobStep.RUN),
  RESHARD_TABLE(JobStep.RESERVE, JobStep.RUN, JobStep.ANNOUNCE);

  private final List<JobStep> steps;

  JobKind(JobStep... steps) {
    this.steps = List.of(steps);
  }

  public List<JobStep> steps() {
    return steps;
  }

  public boolean isAboutATable() { return !isAboutANode() && this != REBALANCE; }

  public boolean isAboutANode() { return this == REMOVE_NODE || this == RESTART_NODE || emptiesANode(); }

  /** Whether it is over only when a node has nothing any more. */
  public boolean emptiesANode() {
    return this == DRAIN_NODE || this == REPLACE_NODE;
  }

  /** Whether it can be paused and cancelled on its way. */
  public boolean canBeHeld() {
    return movesSlots() || this == RESTART_NODE || steps.getLast().repartitions();
  }

  /** Whether it is as far as its slots are. */
  public boolean movesSlots() {
    return steps.contains(JobStep.MOVE);
  }

  /** What its nodes do for it under admission control. */
  public List<WorkKind> backgroundWork() {
    if (movesSlots() || steps.getLast().repartitions() || this == SET_REPLICATION || this == REMOVE_NODE) {
      return List.of(WorkKind.COPY, WorkKind.FULL_SYNC);
    }
    if (this == RESHARD_TABLE) {
      return List.of(WorkKind.COPY);
    }
    return this == CREATE_BACKUP || this == VERIFY_BACKUP || this == RESTORE_BACKUP
        ? List.of(WorkKind.BACKUP)
        : List.of();
  }

  public boolean runsTask() {
    return steps.contains(JobStep.RUN);
  }

  /** Whether it creates a table that a task fills. */
  public boolean restoresTable() {
    return runsTask() && steps.contains(JobStep.RESERVE);
  }

  public boolean createsOrDropsTable() {
    return steps.contains(JobStep.RESERVE) || this == DROP_TABLE;
  }
}
