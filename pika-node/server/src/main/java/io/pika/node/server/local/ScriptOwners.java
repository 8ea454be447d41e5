package io.pika.node.server.local;

import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.core.topology.Topology;
import io.pika.node.script.cache.ScriptCache;
import java.util.Set;
import java.util.function.Supplier;

/** A tenant's tables share one limit for loaded scripts. Each table of the default tenant has its own. */
public final class ScriptOwners implements ScriptCache.Tables {
  private final Topology topology;
  private final Supplier<Set<Integer>> tablesWithClients;

  public ScriptOwners(Topology topology, Supplier<Set<Integer>> tablesWithClients) {
    this.topology = topology;
    this.tablesWithClients = tablesWithClients;
  }

  @Override
  public int owner(int scope) {
    Table table = topology.inScope(scope);
    return table == null || table.tenant() == Tenant.DEFAULT_ID ? scope : Tenant.serverScope(table.tenant());
  }

  @Override
  public int scope(int table) {
    return topology.scope(table);
  }

  @Override
  public Set<Integer> withClients() {
    return tablesWithClients.get();
  }
}
