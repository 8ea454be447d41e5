package io.pika.manager.state.rules;

import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Serverless;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.AttachmentKey;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Points a name and number to another table: a restore in place, or SWAPDB. First the tables are held and suspended, so that no gateway
 * can reach the old data any more. Then one transaction exchanges their identities and ends the hold.
 */
public final class Exchanges {
  /** In a job that restores a table: the id of the table whose place it takes. */
  public static final String REPLACES = "replaces";
  private static final String FIRST = "first";
  private static final String SECOND = "second";
  private static final String TENANT = "tenant";

  private Exchanges() {}

  public static JobRequest swapOrder(TableRecord first, int second, JobRecord.Origin origin) {
    return new JobRequest.StartTask(JobKind.SWAP_DATABASES, first.id(), first.name(),
        Map.of(TENANT, Integer.toString(first.tenant()), FIRST, Integer.toString(first.database()), SECOND,
            Integer.toString(second)),
        origin);
  }

  public static boolean isExchange(JobRecord job) {
    return job.kind() == JobKind.SWAP_DATABASES || job.task().values().containsKey(REPLACES);
  }

  /** Why a table cannot be restored in place now, if it cannot. */
  public static @Nullable Refusal restoreRefusal(StateView state, int id) {
    TableRecord table = state.table(id);
    Refusal tooNew = IdentityChanges.levelRefusal(state, "restores in place");
    if (tooNew != null || table == null || table.state() != TableState.READY) {
      return tooNew != null
          ? tooNew
          : Refusal.conflict("table_not_ready", "the table is not ready", "see its job");
    }
    if (!table.isServerless()) {
      return Refusal.conflict("not_serverless",
          "table " + table.name() + " is not serverless, so it cannot be restored in place",
          "restore a backup under another name, then drop the table and rename the copy");
    }
    return state.runningJobs().stream().anyMatch(
        job -> job.step() == JobStep.RUN && Integer.toString(id).equals(job.task().values().get(REPLACES)))
            ? Refusal.conflict("table_in_use",
                "table " + table.name() + " is already being restored or resharded",
                "wait for that job, or cancel it")
            : null;
  }

  static Decision hold(StateView state, long jobId) {
    JobRecord job = state.job(jobId);
    if (job == null || !job.isRunning() || !job.heldTables().isEmpty()) {
      return new Decision.Accepted(List.of(), jobId);
    }
    List<TableRecord> tables = subjects(state, job);
    boolean swaps = job.kind() == JobKind.SWAP_DATABASES;
    if (tables.size() < (swaps ? 2 : 1)) {
      return new Decision.Rejected(Refusal.notFound("table_not_found", "the table was dropped", ""));
    }
    if (swaps && tables.stream().anyMatch(
        table -> !table.isServerless() || table.blocked() || !table.details().tenancy().sharesServer())) {
      return new Decision.Rejected(
          Refusal.conflict("not_serverless", "both must be shared, serverless and not blocked", ""));
    }
    if (tables.stream()
        .anyMatch(table -> table.details().tenancy().held() || table.state() != TableState.READY)) {
      return new Decision.Rejected(new Refusal(Refusal.Kind.UNAVAILABLE, "table_in_use",
          "another restore or swap of the table is running", ""));
    }
    List<Change> changes = new ArrayList<>();
    for (TableRecord table : tables) {
      changes.add(
          new Change.TablePut(table.with(table.details().tenancy().withHeld(true), state.nextVersion())));
    }
    changes.add(new Change.JobPut(job.holding(tables.stream().map(TableRecord::id).toList())));
    return new Decision.Accepted(changes, jobId);
  }

  private static List<TableRecord> subjects(StateView state, JobRecord job) {
    ToIntFunction<String> value = name -> Integer
        .parseInt(Objects.requireNonNull(job.task().values().get(name)));
    if (job.kind() != JobKind.SWAP_DATABASES) {
      return live(state, List.of(value.applyAsInt(REPLACES)));
    }
    return TenantTables.live(state, value.applyAsInt(TENANT)).stream()
        .filter(table -> table.database() == value.applyAsInt(FIRST)
            || table.database() == value.applyAsInt(SECOND))
        .toList();
  }

  private static List<TableRecord> live(StateView state, List<Integer> ids) {
    return ids.stream().<TableRecord>flatMap(id -> Stream.ofNullable(state.table(id)))
        .filter(table -> table.state() != TableState.DROPPING).toList();
  }

  /** The changes to the tables at the end of the job's task. Empty if one of them was dropped. */
  static List<Change> finish(StateView state, JobRecord job, long nowMs) {
    List<TableRecord> held = live(state, job.heldTables());
    if (held.isEmpty() || held.size() < job.heldTables().size()) {
      return List.of();
    }
    if (job.kind() == JobKind.SWAP_DATABASES) {
      return List.of(new Change.TablePut(named(state, held.getFirst(), held.getLast())),
          new Change.TablePut(named(state, held.getLast(), held.getFirst())));
    }
    TableRecord filled = Objects.requireNonNull(state.table(job.subject()));
    return replace(state, held.getFirst(),
        job.kind() == JobKind.RESHARD_TABLE ? Reshards.switched(state, job, filled, nowMs) : filled, nowMs);
  }

  /** The table with the name, number and password of another. */
  private static TableRecord named(StateView state, TableRecord table, TableRecord other) {
    Tenancy identity = other.details().tenancy();
    int scope = identity.scopeOf(other.id());
    long version = state.nextVersion();
    return table.withName(other.name(), version).withPasswordHash(other.passwordHash(), version)
        .with(table.details().tenancy().withIdentity(identity.database(), scope == table.id() ? 0 : scope)
            .withHeld(false), version);
  }

  /** The restored table gets all settings of the old one, which becomes its branch. */
  private static List<Change> replace(StateView state, TableRecord old, TableRecord restored, long nowMs) {
    long version = state.nextVersion();
    TableRecord renamed = named(state, restored, old);
    Serverless settings = old.asServerless();
    // Only a standby recovers in place, and has to know which table it has copied.
    Lineage origin = Objects.requireNonNull(restored.details().lineage());
    TableRecord current = renamed.withState(TableState.READY, version).withBlocked(old.blocked(), version)
        .withCrossSlot(old.crossSlot(), version)
        .with(restored.asServerless().withSuspendAfter(settings.suspendAfterMs())
            .withRetention(settings.retentionMs())
            .with(Reshards.fit(settings.scaling(), restored.slots())
                .resized(restored.asServerless().scaling().desired(), "")),
            version)
        .with(renamed.details()
            .with(origin.kind() == Lineage.Kind.RECOVERY ? origin.expiringAt(0) : old.details().lineage())
            .with(old.details().readConsistency())
            .with(old.details().compute())
            .with(renamed.details().tenancy().with(old.limits())
                .withEvictAtBytes(old.details().tenancy().evictAtBytes())));
    TableRecord kept = named(state, old, restored).withPasswordHash(old.passwordHash(), version);
    if (old.details().tenancy().sharesServer()) {
      // The restored table has no use for the old one's id as a scope, and may need its own again.
      kept = kept.with(kept.details().tenancy().withIdentity(kept.database(), 0), version);
    }
    kept = kept.with(kept.details()
        .with(new Lineage(Lineage.Kind.BRANCH, current.name(), current.id(),
            current.asServerless().storage().prefix(), nowMs,
            origin.expiresAtMs(), true)));
    // The backup schedule has been copied, and goes on for the name.
    Set<AttachmentKey> schedule = state.attachments(old.id(), AttachmentKind.BACKUP).keySet();
    List<Change> changes = new ArrayList<>();
    changes.add(
        new Change.TablePut(schedule.isEmpty() ? kept : kept.withAttached(AttachmentKind.BACKUP, version)));
    changes.add(new Change.TablePut(current));
    schedule.forEach(key -> changes.add(new Change.AttachmentGone(key)));
    return changes;
  }
}
