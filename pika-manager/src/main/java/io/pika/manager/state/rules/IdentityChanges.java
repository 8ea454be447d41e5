package io.pika.manager.state.rules;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.TableState;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.IdentityRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides each {@link IdentityRequest}. */
final class IdentityChanges {
  private IdentityChanges() {}

  static Decision decide(StateView state, IdentityRequest request) {
    Refusal tooNew = levelRefusal(state, "shared databases, restores in place and expiring branches");
    if (tooNew != null) {
      return new Decision.Rejected(tooNew);
    }
    return switch (request) {
      case IdentityRequest.HoldTables hold -> Exchanges.hold(state, hold.job());
      case IdentityRequest.ReleaseTables release -> Reshards.release(state, release.job());
      case IdentityRequest.ReserveEpoch reserve -> Reshards.reserveEpoch(state, reserve.job());
      case IdentityRequest.ShareDatabases share -> SharedDatabases.set(state, share);
      case IdentityRequest.ExpireBranch expire ->
        ifLive(state, expire.table(), table -> expire(state, table, expire.atMs()));
      case IdentityRequest.SetEvictAt set ->
        ifLive(state, set.table(), table -> put(
            table.with(table.details().tenancy().withEvictAtBytes(set.bytes()), state.nextVersion())));
    };
  }

  static @Nullable Refusal levelRefusal(StateView state, String features) {
    return state.config().featureLevel() >= FeatureLevel.SAFEGUARDS
        ? null
        : Refusal.conflict("upgrade_not_finalized",
            features + " need feature level " + FeatureLevel.SAFEGUARDS,
            "upgrade every manager and node, then run ./pika upgrade finalize");
  }

  private static Decision ifLive(StateView state, int id, Function<TableRecord, Decision> decide) {
    TableRecord table = state.table(id);
    return table == null || table.state() == TableState.DROPPING
        ? new Decision.Rejected(Refusal.notFound("table_not_found", "the table was dropped", ""))
        : decide.apply(table);
  }

  private static Decision expire(StateView state, TableRecord table, long atMs) {
    if (ReplacedStates.isDiscarded(table)) {
      return new Decision.Rejected(
          Refusal.notFound("table_not_found", "table " + table.name() + " was discarded by a restore", ""));
    }
    Lineage lineage = table.details().lineage();
    return lineage == null || lineage.kind() != Lineage.Kind.BRANCH
        ? new Decision.Rejected(Refusal.conflict("not_a_branch", "table " + table.name() + " is not a branch",
            "only a branch can expire"))
        : put(table.withState(table.state(), state.nextVersion())
            .with(table.details().with(lineage.expiringAt(atMs))));
  }

  private static Decision put(TableRecord table) {
    return new Decision.Accepted(List.of(new Change.TablePut(table)), table.id());
  }
}
