package io.pika.manager.state.rules;

import static java.util.Objects.requireNonNull;

import io.pika.core.model.TableState;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.job.JobStep;
import io.pika.manager.state.job.TaskState;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long the tables live that restores in place set aside. The replaced states of one table form a chain: the lineage of each
 * points to the table that took its place.
 */
public final class ReplacedStates {
  /** The expiry time of a replaced state that is dropped as soon as no job needs it. */
  public static final long DISCARDED = 1;
  /** So many do not count against the table quota: one for each numbered database, to undo a FLUSHALL. */
  public static final int FREE = 16;

  /** In a restore's job: the id of the table to drop when the job ends. */
  private static final String DROPS = "drops";
  private static final Pattern GENERATED_NAME = Pattern.compile(".*-before-\\d{8}-\\d{6}(-\\d+)?");

  private ReplacedStates() {}

  static boolean isReplaced(TableRecord table) {
    Lineage lineage = table.details().lineage();
    return lineage != null && lineage.replaced();
  }

  static boolean isDiscarded(TableRecord table) {
    return isReplaced(table) && lineage(table).expiresAtMs() == DISCARDED;
  }

  /** The number of a tenant's tables that count against its table quota. */
  static int counted(StateView state, int tenant) {
    List<TableRecord> tables = lasting(state, tenant);
    return tables.size() - (int) Math.min(FREE, tables.stream().filter(ReplacedStates::isReplaced).count());
  }

  /** Leaves out the discarded states, and the new tables of restores in place that are still running. */
  private static List<TableRecord> lasting(StateView state, int tenant) {
    return TenantTables.live(state, tenant).stream().filter(table -> {
      JobRecord job = table.state() == TableState.CREATING ? state.lifeJob(table.id()) : null;
      return !isDiscarded(table) && (job == null || !Exchanges.isExchange(job));
    }).toList();
  }

  /**
   * Adds to a restore's job which replaced state it drops at its end, and marks that state. It is the new one if that was to be discarded.
   * Otherwise it is the tenant's oldest with a generated name, if the new one would exceed the table quota.
   *
   * @param job as it continues after the exchange, which the state does not have yet
   */
  static List<Change> planDrop(StateView state, JobRecord job) {
    TableRecord restored = requireNonNull(state.table(job.subject()));
    if (job.kind() == JobKind.RECOVER_TABLE) {
      // A standby's copies expire by themselves.
      return List.of(new Change.JobPut(job));
    }
    if (lineage(restored).expiresAtMs() == DISCARDED) {
      return List.of(new Change.JobPut(job.with(job.task().with(
          Map.of(DROPS, job.heldTables().getFirst().toString(), TaskState.RESULT + "discarded", "true")))));
    }
    Optional<TableRecord> surplus = hasRoom(state, restored.tenant())
        ? Optional.empty()
        : oldestUnnamed(state, restored.tenant(), job.heldTables());
    if (surplus.isEmpty()) {
      return List.of(new Change.JobPut(job));
    }
    TableRecord oldest = surplus.get();
    return List.of(new Change.TablePut(with(oldest, lineage(oldest).expiringAt(DISCARDED))),
        new Change.JobPut(job.with(job.task().with(Map.of(DROPS, Integer.toString(oldest.id()),
            TaskState.RESULT + "dropped", TenantNames.localOf(oldest.name()))))));
  }

  /** Refuses to keep one more replaced state of a table if that exceeds the table quota and no other state can be dropped. */
  static @Nullable Refusal keepRefusal(StateView state, TableRecord target, Lineage restored) {
    boolean exempt = restored.kind() == Lineage.Kind.RECOVERY || restored.expiresAtMs() == DISCARDED;
    return exempt || hasRoom(state, target.tenant())
        || oldestUnnamed(state, target.tenant(), List.of(target.id())).isPresent()
            ? null
            : Refusal.conflict("table_quota_exceeded",
                "the table quota has no room for another replaced state",
                "restore with --discard, or drop a table");
  }

  private static boolean hasRoom(StateView state, int tenant) {
    int quota = requireNonNull(state.tenant(tenant)).limits().tables();
    return quota == 0 || counted(state, tenant) < quota
        || lasting(state, tenant).stream().filter(ReplacedStates::isReplaced).count() < FREE;
  }

  /** A state that was named, renamed or swapped into a numbered database may be in use, so it is never chosen. */
  private static Optional<TableRecord> oldestUnnamed(StateView state, int tenant, List<Integer> except) {
    return lasting(state, tenant).stream()
        .filter(table -> isReplaced(table) && hasGeneratedName(table) && !except.contains(table.id()))
        .min(Comparator.comparingLong((TableRecord table) -> lineage(table).atMs())
            .thenComparingInt(TableRecord::id));
  }

  /** Drops what {@link #planDrop} has chosen. A table that another job needs is left to expire. */
  static List<Change> dropPlanned(StateView state, JobRecord job, long nowMs) {
    String id = job.task().values().get(DROPS);
    TableRecord table = id == null ? null : state.table(Integer.parseInt(id));
    if (table == null || table.state() != TableState.READY || !isDiscarded(table) || isNeeded(state, table)) {
      return List.of();
    }
    JobRecord.Origin origin = JobRecord.Origin.because("a restore has discarded it");
    return Decider.drop(state, table, new JobRequest.DropTable(table.id(), origin), nowMs).changes();
  }

  private static boolean isNeeded(StateView state, TableRecord table) {
    return Exchanges.restoreRefusal(state, table.id()) != null || state.runningJobs().stream()
        .filter(job -> job.kind() == JobKind.BRANCH_TABLE && job.step() == JobStep.RUN)
        .anyMatch(job -> lineage(requireNonNull(state.table(job.subject()))).sourceId() == table.id());
  }

  /** Whether gateways may not know yet that another table has taken this one's place. */
  public static boolean isBeingReplaced(StateView state, TableRecord table) {
    JobRecord job = isReplaced(table) ? state.lifeJob(lineage(table).sourceId()) : null;
    return job != null && Exchanges.isExchange(job);
  }

  /** Closes the gap that dropping a replaced state leaves in its chain. */
  static List<Change> unlink(StateView state, TableRecord dropped) {
    if (!isReplaced(dropped)) {
      return List.of();
    }
    Lineage next = lineage(dropped);
    return previous(state, dropped).stream()
        .<Change>map(table -> new Change.TablePut(with(table,
            new Lineage(Lineage.Kind.BRANCH, next.sourceName(),
                next.sourceId(), next.location(), lineage(table).atMs(), lineage(table).expiresAtMs(),
                true))))
        .toList();
  }

  /** The replaced states of a branch that expire with it, and so follow a change of its TTL. */
  public static List<TableRecord> expiringWith(StateView state, TableRecord branch) {
    Lineage own = branch.details().lineage();
    if (own == null || own.replaced() || own.expiresAtMs() == 0) {
      return new ArrayList<>();
    }
    List<TableRecord> found = new ArrayList<>();
    Optional<TableRecord> next = previous(state, branch);
    while (next.isPresent()) {
      TableRecord table = next.get();
      if (lineage(table).expiresAtMs() == own.expiresAtMs()) {
        found.add(table);
      }
      next = previous(state, table);
    }
    return found;
  }

  private static Optional<TableRecord> previous(StateView state, TableRecord table) {
    return TenantTables.live(state, table.tenant()).stream()
        .filter(other -> isReplaced(other) && lineage(other).sourceId() == table.id()).findFirst();
  }

  private static boolean hasGeneratedName(TableRecord table) {
    return GENERATED_NAME.matcher(table.name()).matches();
  }

  private static Lineage lineage(TableRecord table) {
    return requireNonNull(table.details().lineage());
  }

  private static TableRecord with(TableRecord table, Lineage lineage) {
    return table.with(table.details().with(lineage));
  }
}
