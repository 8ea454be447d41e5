package io.pika.manager.state.rules;

import io.pika.core.model.ComputeSize;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Scaling;
import io.pika.core.model.Serverless;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a reshard adds to the {@link Exchanges} of a restore in place. Its new table has a writer while it is filled. */
public final class Reshards {
  private Reshards() {}

  /** Why a table cannot get this many slots now, if it cannot. */
  public static @Nullable Refusal refusal(StateView state, TableRecord table, int slots) {
    if (!table.isServerless()) {
      return Refusal.conflict("not_serverless", "table " + table.name() + " is not serverless",
          "./pika table double doubles the slots of a classic table");
    }
    if (state.config().featureLevel() < FeatureLevel.LARGE_TABLES) {
      return Refusal.conflict("upgrade_not_finalized",
          "resharding needs feature level " + FeatureLevel.LARGE_TABLES,
          "upgrade every manager and node, then run ./pika upgrade finalize");
    }
    if (slots < 1 || slots > Serverless.MAX_SLOTS || Integer.bitCount(slots) != 1) {
      return ServerlessTables.invalidSlots(slots);
    }
    return slots == table.slots()
        ? Refusal.conflict("invalid_slots", "table " + table.name() + " already has that slot count", "")
        : Exchanges.restoreRefusal(state, table.id());
  }

  /** Whether this is the new table of a running reshard. */
  public static boolean isFilling(StateView state, TableRecord table) {
    JobRecord job = state.lifeJob(table.id());
    return table.state() == TableState.CREATING && job != null && job.kind() == JobKind.RESHARD_TABLE;
  }

  /** A writer needs a slot. */
  public static Scaling fit(Scaling scaling, int slots) {
    return new Scaling(fit(scaling.min(), slots), fit(scaling.max(), slots), fit(scaling.desired(), slots),
        scaling.reason());
  }

  private static ComputeSize fit(ComputeSize size, int slots) {
    return new ComputeSize(size.halfUnits(), size.readers(), Math.min(size.writers(), slots));
  }

  /** Gives the held table an epoch that no compute node has, and answers with it. */
  static Decision reserveEpoch(StateView state, long jobId) {
    JobRecord job = state.job(jobId);
    TableRecord table = job == null || job.heldTables().isEmpty()
        ? null
        : state.table(job.heldTables().getFirst());
    if (table == null || table.asServerless().phase() != Serverless.Phase.SUSPENDED) {
      return new Decision.Rejected(
          new Refusal(Refusal.Kind.UNAVAILABLE, "table_in_use", "the table did not stay suspended", ""));
    }
    long epoch = table.epoch() + 1;
    return new Decision.Accepted(List.of(new Change.TablePut(
        table.withRanges(Activations.ranges(table.slots(), epoch, SlotRange.NO_LEADER),
            state.nextVersion()))),
        epoch);
  }

  /** Ends the hold of a switch that is given up. */
  static Decision release(StateView state, long jobId) {
    JobRecord job = state.job(jobId);
    if (job == null || !job.isRunning() || job.heldTables().isEmpty()) {
      return new Decision.Accepted(List.of(), jobId);
    }
    List<Change> changes = new ArrayList<>();
    TableRecord table = state.table(job.heldTables().getFirst());
    if (table != null && isFilling(state, Objects.requireNonNull(state.table(job.subject())))) {
      changes.add(
          new Change.TablePut(table.with(table.details().tenancy().withHeld(false), state.nextVersion())));
      changes.add(new Change.JobPut(job.holding(List.of())));
    }
    return new Decision.Accepted(changes, jobId);
  }

  /** The copy at the switch. Its log so far is not the table's history, and the TTL of the replaced state starts now. */
  static TableRecord switched(StateView state, JobRecord job, TableRecord copy, long nowMs) {
    Lineage lineage = Objects.requireNonNull(copy.details().lineage());
    long expiresAtMs = lineage.expiresAtMs() > ReplacedStates.DISCARDED
        ? lineage.expiresAtMs() + nowMs - job.createdAtMs()
        : lineage.expiresAtMs();
    return copy.with(copy.asServerless().withHistoryFrom(nowMs), state.nextVersion())
        .with(copy.details().with(lineage.expiringAt(expiresAtMs)));
  }
}
