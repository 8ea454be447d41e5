package io.pika.manager.state.rules;

import io.pika.core.model.BalancePolicy;
import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.RangeChange;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Step;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides the splits and merges of range tables. See docs/internals/replication.md. */
public final class RangeTables {
  private static final Decision NOTHING = new Decision.Accepted(List.of(), 0);
  private static final String ROLLED_BACK = "the merge was rolled back because a replica failed or lagged,"
      + " a transaction was unfinished, or the range grew too large; try again";

  private RangeTables() {}

  /** The refusal of a feature that only hash tables have. */
  public static Refusal unsupported(String feature, String hint) {
    return Refusal.conflict("hash_tables_only", "a range table does not support " + feature, hint);
  }

  public static Refusal noCrossSlot() {
    return unsupported("cross-slot serve", "use cross-slot atomic");
  }

  public static Refusal noBackups() {
    return unsupported("backups", "save it as an RDB file with ./pika export");
  }

  public static Refusal notRangeTable(TableRecord table) {
    return Refusal.conflict("range_tables_only", "table " + table.name() + " is partitioned by hash",
        "create a table with --partition range");
  }

  static Decision create(StateView state, JobRequest.CreateRangeTable create, long nowMs) {
    if (state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      return new Decision.Rejected(FeatureLevels.notFinalized("range tables"));
    }
    if (create.table().crossSlot() == CrossSlot.SERVE) {
      return new Decision.Rejected(noCrossSlot());
    }
    Decision decision = Decider.createWithAnySlotCount(state, create.table(), nowMs);
    if (!(decision instanceof Decision.Accepted accepted)) {
      return decision;
    }
    return new Decision.Accepted(accepted.changes().stream()
        .map(change -> change instanceof Change.TablePut(TableRecord table)
            ? new Change.TablePut(
                table.with(table.details().with(create.ranges()).with(BalancePolicy.RANGE_DEFAULT)))
            : change)
        .toList(), accepted.answer());
  }

  static Decision setPolicy(StateView state, TableRecord table, JobRequest.SetBalancing set, long nowMs) {
    if (state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      return new Decision.Rejected(FeatureLevels.notFinalized("balancing policies"));
    }
    if (table.isServerless()) {
      return new Decision.Rejected(ServerlessTables.classicOnly(table));
    }
    if (table.replication().isRaft() && set.policy().moves()) {
      return new Decision.Rejected(RaftTables.unsupported("automatic balancing", "use ./pika rebalance"));
    }
    if (table.keyRanges() == null && set.policy().splits()) {
      return new Decision.Rejected(notRangeTable(table));
    }
    // The job waits for a topology version, so the change needs one.
    return Decider.changed(state, JobKind.SET_BALANCING,
        table.withRanges(table.ranges(), state.nextVersion()).with(table.details().with(set.policy())),
        set.origin(), nowMs);
  }

  static Decision order(StateView state, TableRecord table, JobRequest.ChangeRanges order, long nowMs) {
    KeyRanges ranges = table.keyRanges();
    if (ranges == null) {
      return new Decision.Rejected(notRangeTable(table));
    }
    Refusal refusal = refusal(table, ranges, order.change());
    if (refusal != null) {
      return new Decision.Rejected(refusal);
    }
    JobKind kind = order.change() instanceof RangeChange.Split ? JobKind.SPLIT_RANGE : JobKind.MERGE_RANGES;
    JobRecord job = Moving.job(state, kind, table.id(), table.name(), order.origin(), nowMs)
        .waitingFor(state.nextVersion(), table.slots() + 1);
    return new Decision.Accepted(List.of(new Change.CountersPut(state.counters().jobTaken()),
        new Change.TablePut(table.withKeyRanges(ranges.with(order.change()), state.nextVersion())),
        new Change.JobPut(job)), job.id());
  }

  private static @Nullable Refusal refusal(TableRecord table, KeyRanges ranges, RangeChange change) {
    if (table.state() != TableState.READY) {
      return Refusal.conflict("table_not_ready", "table " + table.name() + " is not ready",
          "wait until it is ready");
    }
    if (ranges.change() != null) {
      return Refusal.conflict("range_change_running", "a split or merge of " + table.name() + " is running",
          "wait for its job");
    }
    return switch (change) {
      case RangeChange.Split _ when !ranges.canSplit() -> Refusal.conflict("too_many_ranges",
          "a table has at most " + KeyRanges.MAX_RANGES + " ranges at a time, and " + Table.MAX_SLOTS
              + " over its lifetime",
          "merge ranges, or export the table and import it into a new one");
      case RangeChange.Split split -> ranges.span(ranges.indexOf(split.at())).start().equals(split.at())
          ? Refusal.conflict("boundary_exists", "a range already starts at this key", "")
          : null;
      case RangeChange.Merge merge ->
        table.table().liveSlots().containsAll(List.of(merge.source(), merge.target()))
            && Math.abs(ranges.indexOfSlot(merge.source()) - ranges.indexOfSlot(merge.target())) == 1
                ? null
                : Refusal.conflict("ranges_changed", "another request has changed the ranges", "try again");
    };
  }

  static Decision advanceMerge(StateView state, JobRecord job, Step.AdvanceMerge step) {
    TableRecord table = state.table(job.subject());
    KeyRanges ranges = table == null ? null : table.keyRanges();
    if (table == null || ranges == null || table.changedVersion() != step.version()
        || !(ranges.change() instanceof RangeChange.Merge merge)) {
      return NOTHING;
    }
    long version = state.nextVersion();
    if (step.next() != RangeChange.Phase.RETIRE) {
      return put(job, table.withKeyRanges(ranges.with(merge.in(step.next())), version));
    }
    // New epochs turn back every request that was routed by the old boundary.
    List<SlotRange> placed = new ArrayList<>(table.ranges());
    for (int slot : List.of(merge.source(), merge.target())) {
      SlotRange before = table.table().range(slot).part(slot, slot);
      if (Elections.isContested(state, before)) {
        return NOTHING;
      }
      Ranges.replace(placed, before, Ranges.atNextEpoch(before, version));
    }
    return put(job,
        table.withRanges(Ranges.joined(placed), version).withKeyRanges(ranges.committed(), version));
  }

  private static Decision put(JobRecord job, TableRecord table) {
    return new Decision.Accepted(List.of(new Change.TablePut(table)), job.id());
  }

  static Decision end(StateView state, JobRecord job, Step.EndRangeChange end, long nowMs) {
    TableRecord table = state.table(job.subject());
    KeyRanges ranges = table == null ? null : table.keyRanges();
    if (table == null || ranges == null || table.changedVersion() != end.version()) {
      return NOTHING;
    }
    RangeChange.Phase phase = ranges.change() instanceof RangeChange.Merge merge ? merge.phase() : null;
    JobRecord ended = phase == RangeChange.Phase.RETIRE
        ? job.done(nowMs)
        : Moving.ended(job, phase == RangeChange.Phase.ROLL_BACK ? ROLLED_BACK : end.error(), nowMs);
    return finish(state, ended, table.withKeyRanges(ranges.with(null), state.nextVersion()));
  }

  /** A table has a pending change exactly while its job runs. */
  static Decision finish(StateView state, JobRecord ended, TableRecord table) {
    List<Change> changes = new ArrayList<>(List.of(new Change.TablePut(table)));
    changes.addAll(JobSteps.over(state, ended));
    return new Decision.Accepted(changes, ended.id());
  }
}
