package io.pika.manager.state.rules;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Serverless;
import io.pika.core.model.Serverless.Activation;
import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.SlotRange;
import io.pika.core.model.TableState;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.PlacementRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.ServerlessRequest;
import io.pika.manager.state.table.Names;
import io.pika.manager.state.table.Replication;
import io.pika.manager.state.table.TableDetails;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides the creation and the settings of serverless tables. */
public final class ServerlessTables {
  private static final long MAX_SUSPEND_AFTER_MS = Duration.ofDays(365).toMillis();
  private static final long MAX_RETENTION_MS = Duration.ofDays(365).toMillis();

  private ServerlessTables() {}

  /** The refusal of an operation on replicas or slot placement. */
  public static Refusal classicOnly(TableRecord table) {
    return Refusal.conflict("serverless_table",
        "table " + table.name() + " is serverless; this operation is for classic tables only",
        "a serverless table has no replicas: its data is in the WAL and the object store; ./pika table reshard changes its slots");
  }

  /** The table is ready and suspended at once; its job only waits for the nodes to learn of it. */
  static Decision create(StateView state, JobRequest.CreateServerlessTable create, long nowMs) {
    return Integer.bitCount(create.slots()) == 1
        ? createWithAnySlotCount(state, create, nowMs)
        : new Decision.Rejected(invalidSlots(create.slots()));
  }

  static Refusal invalidSlots(int slots) {
    return Refusal.invalid("invalid_slots", "a serverless table cannot have " + slots + " slots",
        "use a power of two from 1 to " + Serverless.MAX_SLOTS);
  }

  static Decision createWithAnySlotCount(StateView state, JobRequest.CreateServerlessTable create,
      long nowMs) {
    Refusal refusal = refusal(state, create);
    if (refusal != null) {
      return new Decision.Rejected(refusal);
    }
    return switch (create.backends()) {
      case Request.Backends.Missing missing -> new Decision.Rejected(missing.refusal());
      case Request.Backends.Chosen chosen -> accept(state, create, chosen, nowMs);
    };
  }

  private static @Nullable Refusal refusal(StateView state, JobRequest.CreateServerlessTable create) {
    if (state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      return FeatureLevels.notFinalized("serverless tables");
    }
    if (!Names.isQualifiedName(create.name()) && !create.origin().equals(JobRecord.Origin.VIEW)) {
      return Decider.invalidName(create.name());
    }
    if (create.slots() < 1 || create.slots() > Serverless.MAX_SLOTS) {
      return invalidSlots(create.slots());
    }
    if (state.table(create.name()) != null) {
      return Decider.nameTaken(create.name());
    }
    // Id 0 is the only one that is reused, and the WAL knows a table by its id alone.
    if (create.name().equals(Names.DEFAULT_TABLE)) {
      return Refusal.conflict("default_table", "the table default cannot be serverless",
          "choose another name");
    }
    Refusal retention = retentionRefusal(create.retentionMs());
    return retention != null ? retention : suspendAfterRefusal(create.suspendAfterMs());
  }

  private static @Nullable Refusal retentionRefusal(long ms) {
    return ms < 0 || ms > MAX_RETENTION_MS
        ? Refusal.invalid("invalid_retention", "retention is out of range", "0 to 365 days")
        : null;
  }

  private static @Nullable Refusal suspendAfterRefusal(long ms) {
    return ms < 0 || ms > MAX_SUSPEND_AFTER_MS
        ? Refusal.invalid("invalid_suspend_after", "suspend-after is out of range",
            "at most 365 days, or never")
        : null;
  }

  private static Decision accept(StateView state, JobRequest.CreateServerlessTable create,
      Request.Backends.Chosen backends, long nowMs) {
    int id = state.counters().nextTable();
    long version = state.nextVersion();
    // The time keeps the prefix unique when a manager restored from a backup issues an id again.
    String prefix = state.cluster().clusterId() + "/tenants/" + TenantNames.tenantOf(create.name())
        + "/tables/" + id + "-"
        + Long.toString(nowMs, Character.MAX_RADIX) + "/";
    Serverless serverless = new Serverless(backends.walGroup(),
        new Serverless.Storage(backends.storageNode(), 1, prefix), create.suspendAfterMs(),
        Activation.of(Phase.SUSPENDED, 0), create.retentionMs(), ComputeLayout.EMPTY, create.scaling());
    TableRecord table = new TableRecord(id, create.name(), create.slots(), TableState.READY, false,
        create.passwordHash(), create.crossSlot(), Replication.NONE,
        Activations.ranges(create.slots(), 1, SlotRange.NO_LEADER), nowMs, version, Map.of(), List.of(), 0,
        serverless, TableDetails.NONE.with(create.readConsistency()));
    JobRecord job = Moving.job(state, JobKind.CREATE_TABLE, id, create.name(), create.origin(), nowMs)
        .next(JobStep.CONFIRM, version, nowMs).next(JobStep.ANNOUNCE, version, nowMs);
    return new Decision.Accepted(List.of(new Change.CountersPut(state.counters().jobTaken().tableTaken()),
        new Change.TablePut(table), new Change.JobPut(job)), job.id());
  }

  static Decision change(StateView state, ServerlessRequest request) {
    TableRecord table = state.table(request.table());
    if (table == null || table.state() == TableState.DROPPING) {
      return new Decision.Rejected(
          Refusal.notFound("table_not_found", "there is no table with id " + request.table(), ""));
    }
    if (!table.isServerless()) {
      return new Decision.Rejected(
          Refusal.conflict("not_serverless", "table " + table.name() + " is not serverless",
              "only tables created with --serverless suspend, wake, scale and keep history"));
    }
    return switch (request) {
      case ServerlessRequest.WakeTable wake -> Activations.wake(state, table, wake);
      case ServerlessRequest.SuspendTable suspend -> Activations.suspend(state, table);
      case ServerlessRequest.SetSuspendAfter set -> setSuspendAfter(state, table, set.suspendAfterMs());
      case ServerlessRequest.SetRetention set -> setRetention(state, table, set.retentionMs());
      case ServerlessRequest.ExpireHistory expire ->
        put(state, table, table.asServerless().withHistoryFrom(expire.beforeMs()));
      case ServerlessRequest.SetReadConsistency set -> ElasticSettings.setReadConsistency(state, table, set);
      case ServerlessRequest.SetScaling set -> ElasticSettings.setBounds(state, table, set);
      case ServerlessRequest.Resize resize -> ElasticSettings.resize(state, table, resize);
      case ServerlessRequest.Relocate relocate -> ElasticSettings.relocate(state, table, relocate);
      case ServerlessRequest.DescriptorPublished published -> markPublished(table, published.version());
    };
  }

  private static Decision markPublished(TableRecord table, long version) {
    long unpublished = table.details().unpublishedVersion();
    return new Decision.Accepted(unpublished == 0 || unpublished > version
        ? List.of()
        : List.of(new Change.TablePut(table.with(table.details().withUnpublished(0)))), table.id());
  }

  private static Decision setRetention(StateView state, TableRecord table, long ms) {
    Refusal refusal = retentionRefusal(ms);
    return refusal != null
        ? new Decision.Rejected(refusal)
        : put(state, table, table.asServerless().withRetention(ms));
  }

  private static Decision setSuspendAfter(StateView state, TableRecord table, long ms) {
    Refusal refusal = suspendAfterRefusal(ms);
    return refusal != null
        ? new Decision.Rejected(refusal)
        : put(state, table, table.asServerless().withSuspendAfter(ms));
  }

  /** Also for a table that is being dropped: its storage server deletes the objects. */
  static Decision assignStorage(StateView state, PlacementRequest.AssignStorage assign) {
    TableRecord table = state.table(assign.table());
    if (table == null) {
      return new Decision.Accepted(List.of(), 0);
    }
    Serverless.Storage before = table.asServerless().storage();
    return put(state, table,
        table.asServerless()
            .with(new Serverless.Storage(assign.node(), before.generation() + 1, before.prefix())));
  }

  static Decision put(StateView state, TableRecord table, Serverless changed) {
    return new Decision.Accepted(changed.equals(table.serverless())
        ? List.of()
        : List.of(new Change.TablePut(table.with(changed, state.nextVersion()))), table.id());
  }
}
