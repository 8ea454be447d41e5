package io.pika.manager.state.request;

import io.pika.core.model.Limits;
import io.pika.core.model.Tenant;
import io.pika.core.net.Cidr;
import io.pika.manager.state.access.TenantBounds;
import io.pika.manager.state.table.ComputeClass;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Changes a tenant, or the limits of a table. */
public sealed interface TenantRequest extends Request {
  /** The id in the settings is ignored. A recovery gives the original creation time; otherwise it is 0. A null class is the default. */
  record CreateTenant(Tenant settings, long createdAtMs,
      @Nullable ComputeClass compute) implements TenantRequest {
    public CreateTenant(Tenant settings, long createdAtMs) {
      this(settings, createdAtMs, null);
    }
  }

  /** Changes the limits that are named as in {@link Limits#byName}. A null allow list or class stays as it is. */
  record UpdateTenant(int tenant, Map<String, Long> limits, @Nullable List<Cidr> allowList,
      @Nullable ComputeClass compute, @Nullable TenantBounds bounds,
      Expected expected) implements TenantRequest {
    public UpdateTenant(int tenant, Map<String, Long> limits, @Nullable List<Cidr> allowList,
        @Nullable ComputeClass compute, Expected expected) {
      this(tenant, limits, allowList, compute, null, expected);
    }
  }

  /** An empty hash removes the password. */
  record SetTenantPassword(int tenant, String passwordHash, Expected expected) implements TenantRequest {}

  /** Marks the tenant as deleting. If it has tables, their loss must be accepted. */
  record DeleteTenant(int tenant, Loss loss, Expected expected) implements TenantRequest {}

  /** The next step of a deletion or an update that one transaction cannot hold. */
  record AdvanceTenant(int tenant) implements TenantRequest {}

  /** Ends a deletion. Does nothing while the tenant owns a table, token or account. */
  record RemoveTenant(int tenant) implements TenantRequest {}

  /** Answers with the id of the table that has this number, and creates it if there is none. */
  record CreateDatabase(int tenant, int database, Backends backends) implements TenantRequest {}

  record SetTableLimits(int table, Map<String, Long> limits) implements TenantRequest {}
}
