package io.pika.node.quota;

import io.pika.core.model.EvictionPolicy;
import io.pika.core.model.Serverless;
import io.pika.core.model.Table;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.core.topology.AttachmentsChange;
import io.pika.core.topology.Topology;
import io.pika.core.topology.TopologyChange;
import io.pika.node.engine.eviction.EvictionRule;
import io.pika.node.engine.eviction.Evictor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells a node's {@link Evictor} which tables evict here, and at what size. On the topology's thread. */
public final class EvictionRules {
  private final int self;
  private final Topology topology;
  private final Evictor evictor;

  private EvictionRules(int self, Topology topology, Evictor evictor) {
    this.self = self;
    this.topology = topology;
    this.evictor = evictor;
  }

  public static void follow(int self, Topology topology, Evictor evictor) {
    EvictionRules rules = new EvictionRules(self, topology, evictor);
    topology.whileUnchanged(() -> {
      topology.listen(rules::topologyChanged);
      topology.tables().forEach(table -> rules.update(table.id()));
    });
  }

  private void topologyChanged(TopologyChange change) {
    (change.snapshot() ? evictor.tables() : change.removedTables()).forEach(this::update);
    change.tables().forEach(table -> update(table.id()));
    change.tenants().forEach(tenant -> updateTenant(tenant.id()));
    for (AttachmentsChange set : change.attachments()) {
      if (Tenant.isServerScope(set.table())) {
        updateTenant(Tenant.ofServerScope(set.table()));
      } else {
        update(set.table());
      }
    }
  }

  private void updateTenant(int tenant) {
    topology.tablesOf(tenant).forEach(table -> update(table.id()));
  }

  private void update(int id) {
    Table table = topology.table(id);
    evictor.set(id, table == null || table.state() != TableState.READY ? null : ruleOf(table));
  }

  /** Each node gets the part of the budget that its slots are of the table. */
  private @Nullable EvictionRule ruleOf(Table table) {
    Serverless serverless = table.serverless();
    EvictionPolicy policy = topology.evictionPolicy(table.id());
    if (!policy.evicts() || (serverless != null && serverless.phase() == Serverless.Phase.SUSPENDING)) {
      return null;
    }
    List<Integer> live = table.liveSlots();
    List<Integer> led = live.stream().filter(slot -> table.range(slot).leader() == self).toList();
    long budget = topology.evictAtBytes(table);
    if (led.isEmpty() || budget == 0) {
      return null;
    }
    Tenant tenant = topology.tenant(table.tenant());
    double share = (double) led.size() / live.size();
    return new EvictionRule(policy, led, share, (long) (share * (double) budget), table.tenant(),
        tenant == null ? 0 : tenant.limits().storedBytes());
  }
}
