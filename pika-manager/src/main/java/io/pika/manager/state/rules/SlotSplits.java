package io.pika.manager.state.rules;

import io.pika.core.model.KeyRanges;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStatus;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * Twice as many slots for a table that is in use, some at a time: they are made, their origins are closed for a moment, and then they are
 * added. See docs/internals/replication.md.
 */
final class SlotSplits {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);

  private SlotSplits() {}

  static Decision order(StateView state, TableRecord table, JobRequest.DoubleSlots order, long nowMs) {
    if (table.keyRanges() != null) {
      return new Decision.Rejected(RangeTables.unsupported("doubling", "use ./pika range split"));
    }
    if (table.state() != TableState.READY) {
      return new Decision.Rejected(Refusal.conflict("table_not_ready",
          "table " + table.name() + " is still being created", "wait until it is ready"));
    }
    if (table.slots() >= Table.MAX_SLOTS) {
      return new Decision.Rejected(Refusal.conflict("most_slots",
          "table " + table.name() + " already has the maximum of " + table.slots() + " slots", ""));
    }
    JobRecord running = state.runningJob(table.id(), JobKind.DOUBLE_SLOTS);
    if (running != null) {
      return new Decision.Rejected(Refusal.conflict("doubling_running",
          "the slots of " + table.name() + " are already being doubled (job " + running.id() + ")",
          "wait until that job is done"));
    }
    JobRecord job = JobRecord.begun(state.counters().nextJob(), JobKind.DOUBLE_SLOTS, table.id(),
        table.name(), state.nextVersion(), order.origin(), nowMs)
        .waitingFor(state.nextVersion(), slotsAfter(table));
    return new Decision.Accepted(
        List.of(new Change.CountersPut(state.counters().jobTaken()), new Change.JobPut(job)), job.id());
  }

  /** The next power of two: one that was stopped on the way goes on to where it was to go. */
  static int slotsAfter(TableRecord table) {
    return 2 * Integer.highestOneBit(table.slots());
  }

  /** Nobody is served any more in the slots that give half of their keys away, until {@link #add}. There is no way back from here. */
  static Decision close(StateView state, JobRecord job, Step.CloseSlots close) {
    TableRecord table = state.table(job.subject());
    boolean possible = table != null && job.step().repartitions() && job.status() == JobStatus.RUNNING
        && table.state() == TableState.READY && table.coming() == 0 && table.earlier().isEmpty()
        && isAsPlanned(state, table, close.origins());
    if (table == null || !possible) {
      return NOTHING;
    }
    long version = state.nextVersion();
    int coming = close.origins().stream().mapToInt(each -> each.range().slots()).sum();
    return new Decision.Accepted(List.of(new Change.TablePut(table.withComing(coming, version)),
        new Change.JobPut(job.waitingFor(version, job.cursor()))), job.id());
  }

  /** The origins and their new twins are served from now on, each at an epoch that nobody has sent a request at yet. */
  static Decision add(StateView state, JobRecord job, Step.AddSlots add, long nowMs) {
    TableRecord table = state.table(job.subject());
    int coming = add.origins().stream().mapToInt(each -> each.range().slots()).sum();
    if (table == null || !job.step().repartitions() || table.state() != TableState.READY
        || table.coming() == 0 || table.coming() != coming || !isAsPlanned(state, table, add.origins())) {
      return NOTHING;
    }
    long version = state.nextVersion();
    int shift = table.slots() - table.table().nextParent();
    List<SlotRange> ranges = new ArrayList<>(table.ranges());
    List<SlotRange> twins = new ArrayList<>();
    for (Step.Cut origin : add.origins()) {
      SlotRange before = origin.range();
      SlotRange after = Ranges.atNextEpoch(before, version);
      Ranges.replace(ranges, before, after);
      SlotRange child = after.part(before.from() + shift, before.to() + shift);
      twins.add(child.isRaft() ? child.with(child.asRaft().withPending(origin.lacking())) : child);
    }
    ranges.addAll(twins);
    TableRecord grown = table.withMoreSlots(coming, Ranges.joined(ranges), version);
    KeyRanges keyRanges = table.keyRanges();
    if (keyRanges != null) {
      return RangeTables.finish(state, job.done(nowMs), grown.withKeyRanges(keyRanges.committed(), version));
    }
    return new Decision.Accepted(
        List.of(new Change.TablePut(grown),
            new Change.JobPut(job.waitingFor(version, job.cursor()))),
        job.id());
  }

  /** The slots that are split are the ones that are due, and their leaders the processes that were asked. */
  private static boolean isAsPlanned(StateView state, TableRecord table, List<Step.Cut> origins) {
    int next = table.table().nextParent();
    for (Step.Cut origin : origins) {
      SlotRange range = origin.range();
      NodeRecord leader = state.node(range.leader());
      boolean same = range.from() == next && leader != null && leader.startedAtMs() == origin.process()
          && !Elections.isContested(state, range) && table.ranges().stream().anyMatch(
              known -> known.from() <= range.from() && range.to() <= known.to()
                  && known.part(range.from(), range.to()).equals(range));
      if (!same) {
        return false;
      }
      next = range.to() + 1;
    }
    return !origins.isEmpty();
  }

  /** What was closed must be added first. */
  static boolean isOver(TableRecord table, JobRecord job) {
    return table.coming() == 0
        && (table.slots() >= job.cursor() || job.status() == JobStatus.CANCELLING);
  }
}
