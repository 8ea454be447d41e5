package io.pika.manager.state.rules;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.Serverless;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenancy;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.Names;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Gives tables their tenant, database number and limits, and enforces the table quota and the memory budget. */
public final class TenantTables {
  private static final Pattern DATABASE_NAME = Pattern.compile("db(0|[1-9][0-9]?)");
  private static final Duration DATABASE_SUSPEND_AFTER = Duration.ofMinutes(5);

  private TenantTables() {}

  /** A tenant's tables, without views and those being dropped. */
  public static List<TableRecord> live(StateView state, int tenant) {
    return state.tablesOf(tenant).stream()
        .filter(table -> table.state() != TableState.DROPPING && !table.isView()).toList();
  }

  /** Completes or refuses a decision that creates a table. For {@code inherited}, see {@link JobRequest.RestoreTable}. */
  static Decision admit(StateView state, Decision creation, Tenancy inherited) {
    if (!(creation instanceof Decision.Accepted accepted)) {
      return creation;
    }
    List<Change> changes = new ArrayList<>();
    TableRecord created = null;
    for (Change change : accepted.changes()) {
      if (change instanceof Change.TablePut(TableRecord table)) {
        Refusal refusal = creationRefusal(state, table, accepted);
        if (refusal != null) {
          return new Decision.Rejected(refusal);
        }
        created = table;
        changes.addAll(assign(state, table, inherited));
      } else {
        changes.add(change);
      }
    }
    return MemoryAdmission.ofTable(state, Objects.requireNonNull(created),
        new Decision.Accepted(changes, accepted.answer()));
  }

  private static @Nullable Refusal creationRefusal(StateView state, TableRecord table,
      Decision.Accepted creation) {
    String name = table.name();
    Refusal refusal = Tenants.ownerRefusal(state, name);
    if (refusal != null) {
      return refusal;
    }
    TenantRecord tenant = owner(state, name);
    Lineage lineage = table.details().lineage();
    if (lineage != null && lineage.kind() == Lineage.Kind.BRANCH
        && !TenantNames.tenantOf(lineage.sourceName()).equals(tenant.name())) {
      return Refusal.invalid("cross_tenant", "a branch must belong to the tenant of its source",
          "restore a backup to copy a table to another tenant");
    }
    if (table.isView()) {
      return ViewLimits.refusal(state, tenant.id(), Objects.requireNonNull(lineage).sourceId());
    }
    // A recovery brings back what the tenant had, even if its quota was lowered below that. A restore in place makes room when it ends.
    boolean exempt = (lineage != null && lineage.kind() == Lineage.Kind.RECOVERY)
        || creation.changes().stream()
            .anyMatch(change -> change instanceof Change.JobPut(JobRecord job) && Exchanges.isExchange(job));
    int quota = exempt ? 0 : tenant.limits().tables();
    return quota != 0 && ReplacedStates.counted(state, tenant.id()) >= quota
        ? Refusal.conflict("table_quota_exceeded",
            "tenant " + tenant.name() + " has reached its table quota of " + quota,
            "drop a table, or ask the operator for a higher quota")
        : loginRefusal(state, name);
  }

  /** A table's name is also a user name for AUTH, where it must not be mistaken for a tenant or for the default user. */
  private static @Nullable Refusal loginRefusal(StateView state, String name) {
    if (!TenantNames.isQualified(name)) {
      return state.tenant(name) == null || name.equals(Names.DEFAULT_TABLE)
          ? null
          : Tenants.ambiguousLogin(name);
    }
    String local = TenantNames.localOf(name);
    return local.equals(Names.DEFAULT_TABLE) || local.equals(TenantNames.tenantOf(name))
        ? Refusal.invalid("invalid_name", "a table of this tenant cannot be named " + local,
            "clients use that name to log in as the tenant")
        : null;
  }

  private static List<Change> assign(StateView state, TableRecord table, Tenancy inherited) {
    TenantRecord tenant = owner(state, table.name());
    if (tenant.id() == Tenant.DEFAULT_ID) {
      return List.of(put(table.with(table.details().with(initialCompute(state, table))),
          new Tenancy(Tenant.DEFAULT_ID, 0, inherited.limits())));
    }
    if (table.isView()) {
      return List.of(put(table, new Tenancy(tenant.id(), ViewLimits.databaseOf(table), inherited.limits())));
    }
    int wanted = inherited.database();
    boolean free = wanted >= Tenant.DATABASES
        && live(state, tenant.id()).stream().noneMatch(other -> other.database() == wanted);
    int number = numberInName(table.name()).orElse(free ? wanted : tenant.sequences().nextDatabase());
    int scope = number < Tenant.DATABASES && tenant.tenant().sharedDatabases()
        ? Tenant.serverScope(tenant.id())
        : 0;
    return List.of(
        put(table, new Tenancy(tenant.id(), number, inherited.limits()).withIdentity(number, scope)),
        new Change.TenantPut(tenant.databaseTaken(number)));
  }

  /** A branch has the data of its source, so it gets the same isolation. */
  private static ComputePolicy initialCompute(StateView state, TableRecord table) {
    if (!table.isServerless()) {
      return ComputePolicy.DEDICATED;
    }
    Lineage lineage = table.details().lineage();
    TableRecord source = lineage != null && lineage.kind() == Lineage.Kind.BRANCH
        ? state.table(lineage.sourceId())
        : null;
    return ComputePolicy
        .of(source == null ? state.cluster().defaultCompute() : source.details().compute().setting());
  }

  private static TenantRecord owner(StateView state, String name) {
    return Objects.requireNonNull(state.tenant(TenantNames.tenantOf(name)));
  }

  private static Change put(TableRecord table, Tenancy tenancy) {
    return new Change.TablePut(table.with(table.details().with(tenancy)));
  }

  /** A tenant's tables db0 to db15 are always its databases 0 to 15. */
  public static OptionalInt numberInName(String name) {
    Matcher matcher = DATABASE_NAME.matcher(TenantNames.localOf(name));
    int number = TenantNames.isQualified(name) && matcher.matches()
        ? Integer.parseInt(matcher.group(1))
        : Tenant.DATABASES;
    return number < Tenant.DATABASES ? OptionalInt.of(number) : OptionalInt.empty();
  }

  static @Nullable Refusal renameRefusal(StateView state, TableRecord table, String newName) {
    if (!TenantNames.tenantOf(newName).equals(TenantNames.tenantOf(table.name()))) {
      return Refusal.invalid("cross_tenant", "a table cannot move to another tenant", "");
    }
    return numberInName(table.name()).equals(numberInName(newName))
        ? loginRefusal(state, newName)
        : Refusal.conflict("database_name", "a table cannot be renamed to or from db0 to db15",
            "these names stand for database numbers; create a branch with the new name instead");
  }

  static Decision createDatabase(StateView state, TenantRecord tenant, TenantRequest.CreateDatabase create,
      long nowMs) {
    if (create.database() < 0 || create.database() >= Tenant.DATABASES) {
      return new Decision.Rejected(Refusal.invalid("invalid_database", "DB index is out of range", ""));
    }
    String name = TenantNames.qualify(tenant.name(), "db" + create.database());
    TableRecord existing = state.table(name);
    if (existing != null) {
      return new Decision.Accepted(List.of(), existing.id());
    }
    Decision decision = Decider.decide(state,
        new JobRequest.CreateServerlessTable(name, 1, "", CrossSlot.ATOMIC,
            DATABASE_SUSPEND_AFTER.toMillis(), Serverless.DEFAULT_RETENTION_MS, create.backends(),
            JobRecord.Origin.MANAGER),
        nowMs);
    return decision instanceof Decision.Accepted accepted
        ? new Decision.Accepted(accepted.changes(), state.counters().nextTable())
        : decision;
  }

  static Decision setLimits(StateView state, TenantRequest.SetTableLimits set) {
    TableRecord table = state.table(set.table());
    if (table == null || table.state() == TableState.DROPPING) {
      return new Decision.Rejected(
          Refusal.notFound("table_not_found", "there is no table with id " + set.table(), ""));
    }
    Tenancy before = table.details().tenancy();
    Tenancy after = before.with(before.limits().with(set.limits()));
    return new Decision.Accepted(after.equals(before)
        ? List.of()
        : List.of(put(table.withState(table.state(), state.nextVersion()), after)), table.id());
  }
}
