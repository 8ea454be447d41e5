package io.pika.manager.state.request;

import io.pika.core.model.RangeChange;
import io.pika.core.model.SlotRange;
import io.pika.manager.state.job.Move;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.table.PreviousConfiguration;
import java.util.List;

/** From the planner: takes a job further. Refused without harm when the job is elsewhere by now. */
public sealed interface Step extends Request {
  long job();

  /** From a running task. Ignored once its job has left the RUN step. */
  sealed interface OfTask extends Step {}

  record SaveTask(long job, TaskState task) implements OfTask {}

  /** Records what a table's restored data holds: its highest epoch, its key count and the time that it reaches. */
  record DataRestored(long job, long epoch, long keys, long atMs) implements OfTask {}

  record FinishTask(long job, TaskState task) implements OfTask {}

  record FailTask(long job, String error) implements OfTask {}

  /** Ignored if the table has changed since this version. */
  record AdvanceMerge(long job, long version, RangeChange.Phase next) implements Step {}

  /** Ends a merge or abandons a split, unless the table has changed since this version. */
  record EndRangeChange(long job, long version, String error) implements Step {}

  record PlaceTable(long job, List<SlotRange> ranges) implements Step {
    public PlaceTable {
      ranges = List.copyOf(ranges);
    }
  }

  record MakeReady(long job) implements Step {}

  record RemoveTable(long job) implements Step {}

  /**
   * Every node that is alive knows of the job's change.
   *
   * @param unconfirmed how many other nodes may still serve clients without knowing it
   */
  record FinishJob(long job, int unconfirmed) implements Step {}

  /**
   * Gives tables new ranges.
   *
   * @param moves at most a few dozen, so that they fit into one transaction
   */
  record ReplaceRanges(long job, List<Placed> moves, int cursor) implements Step {
    public ReplaceRanges {
      moves = List.copyOf(moves);
    }
  }

  /**
   * New ranges of a table.
   *
   * @param before as the planner found them
   */
  record Placed(int table, List<SlotRange> before, List<SlotRange> ranges) {
    public Placed {
      before = List.copyOf(before);
      ranges = List.copyOf(ranges);
    }
  }

  record ForgetNode(long job) implements Step {}

  /** Other replicas for whole ranges, each as the planner found it. */
  record Reshape(long job, int table, List<Reshaped> changes) implements Step {
    public Reshape {
      changes = List.copyOf(changes);
    }
  }

  /**
   * A range before and after a change of its replicas.
   *
   * @param after the same slots and leader, with other replicas or learners
   */
  record Reshaped(SlotRange before, SlotRange after) {
    /** Whether all replicas stay that count or may have counted, and those that count go on counting. */
    public boolean takesNothingAway(List<PreviousConfiguration> earlier) {
      return PreviousConfiguration.counting(after).containsAll(PreviousConfiguration.counting(before))
          && before.learners().stream()
              .filter(node -> !after.replicas().contains(node))
              .noneMatch(node -> earlier.stream().anyMatch(each -> each.counting().contains(node)));
    }
  }

  /** All leaders go by the table as it was at a version, and enough followers have what was acknowledged before. */
  record SettleReplicas(long job, int table, long version) implements Step {}

  /** There are as many replicas as asked for. */
  record EndReshape(long job) implements Step {}

  /** A node that is removed has no replicas any more. */
  record EndEvacuation(long job) implements Step {}

  /** A node that was restarted is back, and has everything that it had. */
  record NodeIsBack(long job) implements Step {}

  /** The moves so far are over, and there are others to make. */
  record MoreMoves(long job, List<Move> moves) implements Step {
    public MoreMoves {
      moves = List.copyOf(moves);
    }
  }

  /**
   * Slots that are about to give half of their keys to new ones.
   *
   * @param range as the planner found it
   * @param process of its leader
   * @param lacking members of a raft group that have not made the new slots
   */
  record Cut(SlotRange range, long process, List<Integer> lacking) {}

  /** All replicas of these slots have their twins but for the last moments: nobody is served there until those are added. */
  record CloseSlots(long job, List<Cut> origins) implements Step {
    public CloseSlots {
      origins = List.copyOf(origins);
    }
  }

  /** All replicas of closed slots have their twins for good. */
  record AddSlots(long job, List<Cut> origins) implements Step {
    public AddSlots {
      origins = List.copyOf(origins);
    }
  }

  /** There are as many as asked for, or no more are wanted. */
  record EndDoubling(long job) implements Step {}

  /**
   * Ends the moves of a job.
   *
   * @param leftOver what was not moved and why, in words for people; empty: all was
   */
  record EndMoves(long job, String leftOver) implements Step {}
}
