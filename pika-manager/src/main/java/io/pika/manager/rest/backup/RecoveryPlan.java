package io.pika.manager.rest.backup;

import io.pika.core.model.Tenant;
import io.pika.core.model.TenantNames;
import io.pika.manager.jobs.branch.BranchTasks;
import io.pika.manager.jobs.branch.Catalog;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Call;
import io.pika.manager.rest.job.StateChanges;
import io.pika.manager.state.Change;
import io.pika.manager.state.Draft;
import io.pika.manager.state.job.JobRecord.Origin;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Expected;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.request.TenantRequest;
import io.pika.manager.state.rules.Decider;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The requests that recover tables from the object store, and recreate those of their tenants that this cluster lacks. */
final class RecoveryPlan {
  private final Call call;
  private final Map<String, Group> byTenant = new TreeMap<>();

  /** One tenant's tables by prefix, and its creation if it does not exist. */
  private record Group(TenantRequest.@Nullable CreateTenant creation, Map<String, JobRequest> tables) {}

  /** A qualified new name chooses the tenant. Otherwise a table returns to its own. */
  RecoveryPlan(Call call, Catalog catalog, List<Catalog.Entry> entries, @Nullable String newName) {
    this.call = call;
    // The lineage of recovered tables makes the request repeatable, so it needs no idempotency key.
    Origin origin = new Origin(call.caller().name(), "", "");
    for (Catalog.Entry entry : entries) {
      if (catalog.hasAmbiguousTenant(entry) && (newName == null || !TenantNames.isQualified(newName))) {
        throw new ApiError(409, "not_recoverable",
            "cannot recover " + entry.name() + ": " + catalog.obstacle(entry), "");
      }
      String name = newName == null ? entry.name() : call.caller().qualifyBeside(entry.name(), newName);
      byTenant
          .computeIfAbsent(TenantNames.tenantOf(name),
              tenant -> new Group(creation(catalog, entry, tenant), new LinkedHashMap<>()))
          .tables().put(entry.prefix(), BranchTasks.recoveryOrder(call.term(), entry, name, origin));
    }
  }

  private TenantRequest.@Nullable CreateTenant creation(Catalog catalog, Catalog.Entry entry, String tenant) {
    return call.term().state().tenant(tenant) == null && tenant.equals(entry.settings().getTenant().getName())
        ? new TenantRequest.CreateTenant(catalog.tenantOf(entry), entry.settings().getTenantCreatedMs(),
            call.term().serverless().sharing().hasDedicatedNodes() ? catalog.computeOfTenant(entry) : null)
        : null;
  }

  /** Changes nothing unless each request would be accepted. Returns the job ids by prefix. */
  Map<String, Long> start() throws InterruptedException {
    byTenant.values().forEach(this::check);
    Map<String, Long> jobs = new HashMap<>();
    for (Group group : byTenant.values()) {
      TenantRequest.CreateTenant creation = group.creation();
      int tenant = creation == null ? Tenant.DEFAULT_ID : createWithoutPassword(creation);
      for (Map.Entry<String, JobRequest> table : group.tables().entrySet()) {
        jobs.put(table.getKey(), StateChanges.decide(call, table.getValue()));
      }
      if (creation != null) {
        StateChanges.decide(call,
            new TenantRequest.SetTenantPassword(tenant, creation.settings().passwordHash(), Expected.ANY));
      }
    }
    return jobs;
  }

  /** A client that logged in before the tables are reserved would create empty databases in their place. */
  private int createWithoutPassword(TenantRequest.CreateTenant creation) throws InterruptedException {
    return (int) StateChanges.decide(call,
        new TenantRequest.CreateTenant(creation.settings().withPasswordHash(""), creation.createdAtMs(),
            creation.compute()));
  }

  private void check(Group group) {
    Draft draft = new Draft(call.term().state());
    if (group.creation() != null) {
      draft.add(changes(draft, group.creation()));
    }
    group.tables().values().forEach(table -> changes(draft, table));
  }

  private static List<Change> changes(Draft draft, Request request) {
    return switch (Decider.decide(draft, request, 0)) {
      case Decision.Accepted accepted -> accepted.changes();
      case Decision.Rejected rejected -> throw ApiError.of(rejected.refusal());
    };
  }
}
