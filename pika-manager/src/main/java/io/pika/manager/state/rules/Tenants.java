package io.pika.manager.state.rules;

import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.cluster.Counters;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.request.AccessRequest;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.Names;
import io.pika.manager.state.table.TableRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Decides the creation, the settings and the deletion of tenants. */
public final class Tenants {
  static final Refusal GONE = Refusal.notFound("tenant_not_found", "the tenant was deleted", "");
  /** Tokens per tenant, and likewise accounts. */
  private static final int MAX_CREDENTIALS = 32;
  private static final int MAX_RUNNING_TASKS = 4;
  private static final int MAX_RUNNING_JOBS = 128;
  /** Of all tenants. Above half of it, each may have {@link #MIN_RUNNING_JOBS}. */
  private static final int MAX_RUNNING_JOBS_IN_ALL = 2048;
  private static final int MIN_RUNNING_JOBS = 2;
  private static final int DESCRIPTORS_PER_STEP = 32;

  private Tenants() {}

  static Decision decide(StateView state, TenantRequest request, long nowMs) {
    if (state.config().featureLevel() < FeatureLevel.SERVERLESS) {
      return new Decision.Rejected(FeatureLevels.notFinalized("tenants and limits"));
    }
    return switch (request) {
      case TenantRequest.CreateTenant create ->
        MemoryAdmission.ofTenant(state, create.settings().name(), create(state, create, nowMs));
      case TenantRequest.UpdateTenant update ->
        ifActive(state, update.tenant(), update.expected(),
            tenant -> MemoryAdmission.ofTenant(state, tenant.name(), update(state, tenant, update)));
      case TenantRequest.SetTenantPassword set -> ifActive(state, set.tenant(), set.expected(),
          tenant -> change(state, tenant, tenant.with(tenant.tenant().withPasswordHash(set.passwordHash()))));
      case TenantRequest.DeleteTenant delete ->
        ifActive(state, delete.tenant(), delete.expected(), tenant -> delete(state, tenant, delete.loss()));
      case TenantRequest.AdvanceTenant advance -> advance(state, advance.tenant(), nowMs);
      case TenantRequest.RemoveTenant remove -> new Decision.Accepted(
          isRemovable(state, remove.tenant()) ? List.of(new Change.TenantGone(remove.tenant())) : List.of(),
          remove.tenant());
      case TenantRequest.CreateDatabase create -> ifActive(state, create.tenant(), Expected.ANY,
          tenant -> TenantTables.createDatabase(state, tenant, create, nowMs));
      case TenantRequest.SetTableLimits set -> TenantTables.setLimits(state, set);
    };
  }

  private static Decision create(StateView state, TenantRequest.CreateTenant create, long nowMs) {
    Tenant wanted = create.settings();
    String name = wanted.name();
    if (!Names.isTenantName(name)) {
      return new Decision.Rejected(Refusal.invalid("invalid_name", "the tenant name is not valid",
          "use up to 63 lowercase letters, digits and hyphens; start with a letter and do not end with a hyphen"));
    }
    if (state.tenant(name) != null) {
      return new Decision.Rejected(
          Refusal.conflict("tenant_exists", "tenant " + name + " already exists", ""));
    }
    if (state.table(name) != null) {
      return new Decision.Rejected(ambiguousLogin(name));
    }
    Refusal tooNew = ComputeChanges.levelRefusal(state, create.compute());
    tooNew = tooNew == null && wanted.sharedDatabases()
        ? IdentityChanges.levelRefusal(state, "shared databases")
        : tooNew;
    if (tooNew != null) {
      return new Decision.Rejected(tooNew);
    }
    ComputePolicy compute = ComputePolicy
        .of(Objects.requireNonNullElse(create.compute(), state.cluster().defaultCompute()));
    Counters counters = state.counters();
    Tenant tenant = new Tenant(counters.nextTenant(), name, wanted.passwordHash(), wanted.limits(),
        wanted.allowList(), wanted.sharedDatabases());
    long createdAtMs = create.createdAtMs() == 0 ? nowMs : create.createdAtMs();
    return new Decision.Accepted(List.of(new Change.CountersPut(counters.tenantTaken()),
        new Change.TenantPut(TenantRecord.created(tenant, createdAtMs, counters.nextTable()).with(compute))),
        tenant.id());
  }

  static Refusal ambiguousLogin(String name) {
    return Refusal.conflict("name_taken",
        "a tenant and a table of the default tenant cannot both be named " + name,
        "clients log in with either name; choose another one");
  }

  static Decision ifActive(StateView state, int id, Expected expected,
      Function<TenantRecord, Decision> decide) {
    TenantRecord tenant = state.tenant(id);
    if (tenant == null) {
      return new Decision.Rejected(GONE);
    }
    if (id == Tenant.DEFAULT_ID) {
      return new Decision.Rejected(Refusal.conflict("default_tenant", "the default tenant cannot be changed",
          "set passwords and limits on its tables"));
    }
    if (tenant.deleting()) {
      return new Decision.Rejected(deleting(tenant));
    }
    return expected.allows(tenant.settingsVersion())
        ? decide.apply(tenant)
        : new Decision.Rejected(Expected.changed("tenant " + tenant.name()));
  }

  private static Decision update(StateView state, TenantRecord tenant, TenantRequest.UpdateTenant update) {
    ComputeClass compute = update.compute();
    Refusal tooNew = ComputeChanges.levelRefusal(state, compute);
    tooNew = tooNew == null && update.bounds() != null
        ? IdentityChanges.levelRefusal(state, "self-service bounds")
        : tooNew;
    if (tooNew != null) {
      return new Decision.Rejected(tooNew);
    }
    Tenant before = tenant.tenant();
    return change(state, tenant,
        tenant
            .with(new Tenant(before.id(), before.name(), before.passwordHash(),
                before.limits().with(update.limits()),
                Objects.requireNonNullElse(update.allowList(), before.allowList()), before.sharedDatabases()))
            .with(compute == null ? tenant.compute() : ComputePolicy.of(compute))
            .with(Objects.requireNonNullElse(update.bounds(), tenant.bounds())));
  }

  private static Decision change(StateView state, TenantRecord tenant, TenantRecord changed) {
    return changed.equals(tenant)
        ? new Decision.Accepted(List.of(), tenant.id())
        : outdateDescriptors(state, changed, 0);
  }

  /** Each table's descriptor has a copy of the tenant's settings, for recovery from the object store. */
  private static Decision outdateDescriptors(StateView state, TenantRecord tenant, int fromTable) {
    List<TableRecord> tables = TenantTables.live(state, tenant.id()).stream()
        .filter(table -> table.isServerless() && table.id() >= fromTable).toList();
    int cursor = tables.size() > DESCRIPTORS_PER_STEP ? tables.get(DESCRIPTORS_PER_STEP).id() : 0;
    List<Change> changes = new ArrayList<>(
        List.of(new Change.TenantPut(tenant.withDescriptorCursor(cursor))));
    tables.stream().limit(DESCRIPTORS_PER_STEP).forEach(
        table -> changes
            .add(new Change.TablePut(table.with(table.details().withUnpublished(state.nextVersion())))));
    return new Decision.Accepted(changes, tenant.id());
  }

  private static Decision delete(StateView state, TenantRecord tenant, Request.Loss loss) {
    if (loss == Request.Loss.REFUSED && !TenantTables.live(state, tenant.id()).isEmpty()) {
      return new Decision.Rejected(
          Refusal.conflict("tenant_not_empty", "tenant " + tenant.name() + " still has tables",
              "drop them first, or use force to delete them with the tenant"));
    }
    return new Decision.Accepted(List.of(new Change.TenantPut(tenant.asDeleting())), tenant.id());
  }

  private static Decision advance(StateView state, int id, long nowMs) {
    TenantRecord tenant = state.tenant(id);
    if (tenant != null && tenant.descriptorCursor() != 0) {
      return outdateDescriptors(state, tenant, tenant.descriptorCursor());
    }
    return Optional.ofNullable(tenant).filter(TenantRecord::deleting)
        .flatMap(deleting -> nextRemoval(state, deleting))
        .map(removal -> Decider.decide(state, removal, nowMs))
        .orElseGet(() -> new Decision.Accepted(List.of(), id));
  }

  /** The newest table goes first, so an unfinished branch ends before its source does. */
  private static Optional<Request> nextRemoval(StateView state, TenantRecord tenant) {
    return TenantTables.live(state, tenant.id()).reversed().stream().findFirst()
        .<Request>map(table -> new JobRequest.DropTable(table.id(), JobRecord.Origin.MANAGER))
        .or(() -> state.tokensOf(tenant.name()).stream().findFirst()
            .map(token -> new Request.RevokeToken(token.id())))
        .or(() -> state.access().accountsOf(tenant.name()).stream().findFirst()
            .map(account -> new AccessRequest.RemoveAccount(account.name(), Expected.ANY)))
        .or(() -> SharedDatabases.KINDS.stream()
            .flatMap(kind -> attachmentRemoval(state, Tenant.serverScope(tenant.id()), kind).stream())
            .findFirst());
  }

  private static Optional<Request> attachmentRemoval(StateView state, int holder, AttachmentKind kind) {
    List<AttachmentEdit> edits = state.attachments(holder, kind).keySet().stream()
        .limit(AttachmentEdit.MAX_EDITS)
        .map(key -> AttachmentEdit.remove(key.name())).toList();
    return edits.isEmpty()
        ? Optional.empty()
        : Optional
            .of(new Request.ChangeAttachments(holder, kind, state.attachedVersion(holder, kind), edits));
  }

  /** Whether the tenant is being deleted and no longer owns a table, token or account. */
  public static boolean isRemovable(StateView state, int id) {
    TenantRecord tenant = state.tenant(id);
    return tenant != null && tenant.deleting() && state.tablesOf(id).isEmpty()
        && nextRemoval(state, tenant).isEmpty();
  }

  /** Why the tenant in a qualified name cannot own anything new. */
  static @Nullable Refusal ownerRefusal(StateView state, String qualifiedName) {
    String name = TenantNames.tenantOf(qualifiedName);
    TenantRecord tenant = state.tenant(name);
    if (tenant == null) {
      return Refusal.notFound("tenant_not_found", "there is no tenant " + name,
          "create it first: pika tenant create " + name);
    }
    return tenant.deleting() ? deleting(tenant) : null;
  }

  /** The kind is "tokens" or "accounts"; the count is how many of them the tenant has. */
  static @Nullable Refusal credentialRefusal(StateView state, String qualifiedName, String kind, int count) {
    return TenantNames.isQualified(qualifiedName) && count >= MAX_CREDENTIALS
        ? Refusal.conflict("too_many_" + kind, "a tenant can have at most " + MAX_CREDENTIALS + " " + kind,
            "remove unused ones")
        : ownerRefusal(state, qualifiedName);
  }

  /**
   * Branches, backups and restores occupy shared servers, so a tenant may start only a few at a time. Other jobs pile up while they wait
   * for a node. A drop is never refused: its table has paid for it.
   */
  static @Nullable Refusal taskRefusal(StateView state, JobRequest order) {
    String by = order.origin().by();
    if (!TenantNames.isQualified(by) || order instanceof JobRequest.DropTable) {
      return null;
    }
    String tenant = TenantNames.tenantOf(by);
    Collection<JobRecord> running = state.runningJobs();
    if ((order instanceof JobRequest.StartTask || order instanceof JobRequest.RestoreTable)
        && running.stream()
            .filter(job -> job.kind().runsTask() && job.tenantName().equals(tenant))
            .count() >= MAX_RUNNING_TASKS) {
      return Refusal.conflict("too_many_jobs",
          "a tenant can run at most " + MAX_RUNNING_TASKS + " branch and backup jobs at a time",
          "wait for one to end, or cancel it");
    }
    List<String> authors = running.stream().filter(job -> job.kind() != JobKind.DROP_TABLE)
        .map(job -> job.origin().by()).filter(TenantNames::isQualified).map(TenantNames::tenantOf).toList();
    if (authors.size() >= MAX_RUNNING_JOBS_IN_ALL) {
      return Refusal.conflict("too_many_jobs",
          "the cluster runs at most " + MAX_RUNNING_JOBS_IN_ALL + " jobs of tenants at a time",
          "try again later");
    }
    int limit = authors.size() < MAX_RUNNING_JOBS_IN_ALL / 2 ? MAX_RUNNING_JOBS : MIN_RUNNING_JOBS;
    return Collections.frequency(authors, tenant) < limit
        ? null
        : Refusal.conflict("too_many_jobs", "a tenant can have at most " + limit + " unfinished jobs now",
            "wait for one to end");
  }

  private static Refusal deleting(TenantRecord tenant) {
    return Refusal.conflict("tenant_deleting", "tenant " + tenant.name() + " is being deleted", "");
  }
}
