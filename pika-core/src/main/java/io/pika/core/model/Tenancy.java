package io.pika.core.model;

import java.util.stream.LongStream;

/**
 * A table's owner, the identity that clients know it by, and its own quotas. The last three components need feature level 3.
 *
 * @param database 0 in the default tenant, where a table's number is its {@linkplain #scopeOf scope}
 * @param scope 0 for the table's own id. A table that was restored in place has the id of the first table of its name, and a database of a
 *     shared server has {@link Tenant#serverScope}
 * @param held it is about to exchange its identity with another table, so gateways hold its requests
 * @param evictAtBytes the part of its tenant's storage quota that it may fill before it evicts; 0: the manager has set none
 */
public record Tenancy(int tenant, int database, Limits limits, int scope, boolean held, long evictAtBytes) {
  /** A table of the default tenant without limits. Any other value needs feature level 2. */
  public static final Tenancy DEFAULT = new Tenancy(Tenant.DEFAULT_ID, 0, Limits.NONE);

  public Tenancy(int tenant, int database, Limits limits) {
    this(tenant, database, limits, 0, false, 0);
  }

  /** The number that SELECT takes. */
  public int databaseOf(int tableId) {
    return tenant == Tenant.DEFAULT_ID ? scopeOf(tableId) : database;
  }

  /** Tables with the same scope have the same channels and scripts. */
  public int scopeOf(int tableId) {
    return scope == 0 ? tableId : scope;
  }

  /** Whether it is one of a tenant's databases 0 to 15, and these are one server. */
  public boolean sharesServer() {
    return Tenant.isServerScope(scope);
  }

  /** The id under which the table's users, functions and settings are attached. */
  public int holderOf(int tableId) {
    return sharesServer() ? scope : tableId;
  }

  /** The lowest of the table's storage quota, its tenant's, and its part of that; 0 if there is no quota. */
  public long storageBudget(Limits ofTenant) {
    return LongStream
        .of(limits.storedBytes(), ofTenant.storedBytes(), ofTenant.storedBytes() == 0 ? 0 : evictAtBytes)
        .filter(bytes -> bytes > 0).min().orElse(0);
  }

  public Tenancy with(Limits changed) {
    return new Tenancy(tenant, database, changed, scope, held, evictAtBytes);
  }

  public Tenancy withIdentity(int newDatabase, int newScope) {
    return new Tenancy(tenant, newDatabase, limits, newScope, held, evictAtBytes);
  }

  public Tenancy withHeld(boolean now) {
    return new Tenancy(tenant, database, limits, scope, now, evictAtBytes);
  }

  public Tenancy withEvictAtBytes(long bytes) {
    return new Tenancy(tenant, database, limits, scope, held, bytes);
  }
}
