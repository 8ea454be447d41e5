package io.pika.node.engine.eviction;

import io.pika.core.model.EvictionPolicy;
import java.util.List;

/**
 * What a node enforces for one table.
 *
 * @param slots those that the node leads, not empty
 * @param share their part of all slots, up to 1
 * @param budgetBytes for these slots together
 * @param tenantBytes for all of the tenant's evicting tables on this node; 0: no limit
 */
public record EvictionRule(EvictionPolicy policy, List<Integer> slots, double share, long budgetBytes,
    int tenant, long tenantBytes) {
  public EvictionRule {
    slots = List.copyOf(slots);
  }
}
