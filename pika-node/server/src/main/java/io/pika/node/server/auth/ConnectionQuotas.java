package io.pika.node.server.auth;

import io.pika.core.model.Limits;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.topology.Topology;
import io.pika.node.server.session.Session;
import io.pika.proxy.protocol.Reply;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts logged-in connections by table and tenant, and enforces their limits. The count is exact on this node; those of the other
 * nodes are as old as the last usage report. Any thread.
 */
public final class ConnectionQuotas {
  /** A tenant may have this many connections for each one that is free. Alone, it thus gets 90 % of {@code maxclients}. */
  private static final int PER_FREE_CONNECTION = 9;
  private static final Reply.Err RESERVED = Reply.error(
      "ERR max number of clients reached: this node's last connections are reserved for tenants that have few");

  private record Placement(int tenant, int table) {}

  private final Topology topology;
  private final IntSupplier maxClients;
  private final Map<Session, Placement> sessions = new HashMap<>();
  private final Map<Integer, Integer> tables = new HashMap<>();
  private final Map<Integer, Integer> tenants = new HashMap<>();
  private Map<Integer, Integer> tablesElsewhere = Map.of();
  private Map<Integer, Integer> tenantsElsewhere = Map.of();

  public ConnectionQuotas(Topology topology, IntSupplier maxClients) {
    this.maxClients = maxClients;
    this.topology = topology;
  }

  /** Moves the session's count to a tenant and, unless null, one of its tables. An error means that nothing has changed. */
  public synchronized Reply.@Nullable Err acquire(Session session, int tenantId, @Nullable Table table) {
    Placement before = sessions.get(session);
    Tenant tenant = topology.tenant(tenantId);
    if (tenant != null && (before == null || before.tenant != tenantId)
        && isFull(tenant.limits(),
            tenants.getOrDefault(tenantId, 0) + tenantsElsewhere.getOrDefault(tenantId, 0))) {
      return error("tenant", tenant.limits());
    }
    if (tenantId != Tenant.DEFAULT_ID && (before == null || before.tenant != tenantId) && tenants
        .getOrDefault(tenantId,
            0) >= (long) PER_FREE_CONNECTION * (maxClients.getAsInt() - sessions.size())) {
      return RESERVED;
    }
    if (table != null && (before == null || before.table != table.id())
        && isFull(table.limits(),
            tables.getOrDefault(table.id(), 0) + tablesElsewhere.getOrDefault(table.id(), 0))) {
      return error("table", table.limits());
    }
    release(session);
    Placement after = new Placement(tenantId, table == null ? Session.NO_TABLE : table.id());
    sessions.put(session, after);
    count(after, 1);
    return null;
  }

  /** Moves the count of a session that is logged in already to another table of its tenant, whatever the limit. */
  public synchronized void move(Session session, @Nullable Table table) {
    Placement before = sessions.get(session);
    if (before != null) {
      Placement after = new Placement(before.tenant, table == null ? Session.NO_TABLE : table.id());
      count(before, -1);
      count(after, 1);
      sessions.put(session, after);
    }
  }

  public synchronized void release(Session session) {
    Placement placement = sessions.remove(session);
    if (placement != null) {
      count(placement, -1);
    }
  }

  public synchronized Map<Integer, Integer> tables() {
    return Map.copyOf(tables);
  }

  public synchronized Map<Integer, Integer> tenants() {
    return Map.copyOf(tenants);
  }

  /** Replaces the counts of the other nodes. */
  public synchronized void elsewhere(Map<Integer, Integer> byTable, Map<Integer, Integer> byTenant) {
    tablesElsewhere = Map.copyOf(byTable);
    tenantsElsewhere = Map.copyOf(byTenant);
  }

  private void count(Placement placement, int change) {
    tenants.merge(placement.tenant, change, (before, _) -> before + change == 0 ? null : before + change);
    if (placement.table != Session.NO_TABLE) {
      tables.merge(placement.table, change, (before, _) -> before + change == 0 ? null : before + change);
    }
  }

  private static boolean isFull(Limits limits, int connections) {
    return limits.connections() > 0 && connections >= limits.connections();
  }

  private static Reply.Err error(String scope, Limits limits) {
    return Reply.error("ERR max number of clients reached: this " + scope + "'s connection limit is "
        + limits.connections());
  }
}
