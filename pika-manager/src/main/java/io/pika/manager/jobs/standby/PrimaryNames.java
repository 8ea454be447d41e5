package io.pika.manager.jobs.standby;

import io.pika.core.model.TenantNames;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells which names the primary has given up. A checkpoint lists the tables, but their names come from descriptors, which may be newer.
 * After a SWAPDB or a restore in place, such a descriptor has left its name to a table that the checkpoint lacks, or whose own descriptor
 * is late. So a name that nobody claims proves nothing until the checkpoint covers all of the tenant's names.
 */
final class PrimaryNames {
  private final Set<String> names = new HashSet<>();
  private final Set<String> tenants = new HashSet<>();
  private final Set<String> unsettledTenants = new HashSet<>();

  /** Takes each table of the checkpoint once, with the version of the descriptor that the checkpoint states for it. */
  void add(NameClaim claim, long checkpointVersion) {
    String tenant = TenantNames.tenantOf(claim.name());
    tenants.add(tenant);
    boolean claimedTwice = !names.add(claim.name());
    if (claimedTwice || claim.sinceVersion() > checkpointVersion) {
      unsettledTenants.add(tenant);
    }
  }

  /** Whether it is certain that the primary had no table of this name. */
  boolean lacks(String name) {
    return !names.contains(name) && !unsettledTenants.contains(TenantNames.tenantOf(name));
  }

  boolean hasTablesOf(String tenant) {
    return tenants.contains(tenant);
  }
}
