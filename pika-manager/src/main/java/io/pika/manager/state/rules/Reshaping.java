package io.pika.manager.state.rules;

import io.pika.core.model.Acks;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.LeadershipRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.PreviousConfiguration;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Other numbers of replicas and acks for a table that is in use. One change at a time: the next one is made when all leaders go
 * by the one before, and nothing is taken away until enough followers have what was before. See docs/internals/replication.md.
 */
final class Reshaping {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);

  private Reshaping() {}

  static Decision order(StateView state, TableRecord table, JobRequest.SetReplication set, long nowMs) {
    if (table.state() != TableState.READY) {
      return new Decision.Rejected(Refusal.conflict("table_not_ready",
          "table " + table.name() + " is still being created", "wait until it is ready"));
    }
    if (table.coming() > 0) {
      return new Decision.Rejected(Refusal.conflict("slots_coming",
          "the slots of " + table.name() + " are being doubled", "try again in a second"));
    }
    JobRecord running = state.runningJob(table.id(), JobKind.SET_REPLICATION);
    if (running != null) {
      return new Decision.Rejected(Refusal.conflict("reshape_running",
          "the replicas of " + table.name() + " are already being changed (job " + running.id() + ")",
          "wait until that job is done"));
    }
    Refusal impossible = Decider.refusal(state, set.replication());
    if (impossible != null) {
      return new Decision.Rejected(impossible);
    }
    Acks before = table.replication().acks();
    // A move may have left some.
    List<PreviousConfiguration> earlier = new ArrayList<>(table.earlier());
    if (!before.equals(set.replication().acks())) {
      table.ranges().stream().filter(SlotRange::isReplicated)
          .map(range -> PreviousConfiguration.of(range, before))
          .forEach(earlier::add);
    }
    return Decider.changed(state, JobKind.SET_REPLICATION,
        table.withReplication(set.replication(), earlier, state.nextVersion()), set.origin(), nowMs);
  }

  static Decision reshape(StateView state, JobRecord job, Step.Reshape reshape) {
    TableRecord table = state.table(reshape.table());
    if (table == null || !isAbout(job, table) || table.coming() > 0) {
      return NOTHING;
    }
    if (table.replication().isRaft()) {
      return RaftTables.change(state, new LeadershipRequest.ChangeRaftRanges(table.id(), reshape.changes()));
    }
    long version = state.nextVersion();
    List<SlotRange> ranges = new ArrayList<>(table.ranges());
    List<PreviousConfiguration> earlier = new ArrayList<>(table.earlier());
    for (Step.Reshaped change : reshape.changes()) {
      boolean isDue = table.earlier().isEmpty() || change.takesNothingAway(table.earlier());
      if (!isDue || !isPossible(state, change)
          || !Ranges.replace(ranges, change.before(), decided(change, version))) {
        continue;
      }
      if (!PreviousConfiguration.counting(change.before())
          .equals(PreviousConfiguration.counting(change.after()))) {
        earlier.add(PreviousConfiguration.of(change.before(), table.replication().acks()));
      }
    }
    return ranges.equals(table.ranges())
        ? NOTHING
        : new Decision.Accepted(
            List.of(new Change.TablePut(table.reshaped(Ranges.joined(ranges), earlier, version)),
                new Change.JobPut(job.waitingFor(version, -1))),
            job.id());
  }

  private static boolean isAbout(JobRecord job, TableRecord table) {
    return switch (job.step()) {
      case RESHAPE -> job.subject() == table.id();
      case EVACUATE, MOVE, MERGE -> true;
      case ACCEPT, RUN, RESERVE, PLACE, CONFIRM, ANNOUNCE, CHANGE, MARK, PURGE, REPLACE, PLAN, RESTART,
          TAKE_BACK,
          DOUBLE, SPLIT ->
        false;
    };
  }

  /** Nobody comes to a node that leaves, and a leader is not changed on the way. */
  private static boolean isPossible(StateView state, Step.Reshaped change) {
    SlotRange before = change.before();
    SlotRange after = change.after();
    return before.from() == after.from() && before.to() == after.to() && before.leader() == after.leader()
        && before.epoch() == after.epoch() && !Elections.isContested(state, before)
        && after.replicas().stream().allMatch(node -> before.replicas().contains(node)
            || JobSteps.stays(state, node) && after.learners().contains(node));
  }

  /** With a second replica a leader begins to need a lease, and with the last one it ends. */
  private static SlotRange decided(Step.Reshaped change, long version) {
    SlotRange after = change.after();
    return change.before().isReplicated() == after.isReplicated()
        ? after
        : after.decidedAt(after.isReplicated() ? version : 0);
  }

  static Decision settle(StateView state, JobRecord job, Step.SettleReplicas settle) {
    TableRecord table = state.table(settle.table());
    return table == null || !isAbout(job, table) || table.changedVersion() != settle.version()
        ? NOTHING
        : new Decision.Accepted(List.of(new Change.TablePut(table.settled())), job.id());
  }

  static Decision end(StateView state, JobRecord job, long nowMs) {
    TableRecord table = state.table(job.subject());
    return table == null || job.step() != JobStep.RESHAPE || !table.earlier().isEmpty()
        ? NOTHING
        : new Decision.Accepted(
            List.of(new Change.JobPut(job.next(JobStep.ANNOUNCE, table.changedVersion(), nowMs))), job.id());
  }
}
