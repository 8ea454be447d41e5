package io.pika.manager.plan.serverless;

import io.pika.core.model.Serverless.Phase;
import io.pika.core.model.TableState;
import io.pika.core.model.Tenant;
import io.pika.manager.state.ComputeClasses;
import io.pika.manager.state.StateView;
import io.pika.manager.state.table.TableRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The tenants that wait for a pool node, in the order in which they get one. Without it, the tenant whose gateways retry most often would
 * take each new node. A tenant that got a node goes to the back. All that want a shared node wait as one tenant. Not thread-safe.
 */
public final class WakeQueue {
  /** Gateways repeat a wake several times a second for as long as clients wait. */
  private static final long EXPIRY_MS = 2_000;
  private static final int MAX_TENANTS = 1024;
  private static final int ALL_SHARED = -1;

  private final StateView state;
  private final int maxNodes;
  /** By tenant and table: the time of the latest request. */
  private final SequencedMap<Integer, Map<Integer, Long>> waiting = new LinkedHashMap<>();

  public WakeQueue(StateView state, int maxNodes) {
    this.state = state;
    this.maxNodes = maxNodes;
  }

  /** Enqueues a suspended table that needs a pool node. Returns the spares that are not reserved for tenants ahead of its own. */
  public List<Integer> request(TableRecord table, List<Integer> spares, long nowMs) {
    int own = tenantOf(table);
    if (waiting.size() < MAX_TENANTS || waiting.containsKey(own)) {
      Map<Integer, Long> tables = waiting.computeIfAbsent(own, _ -> new TreeMap<>());
      if (tables.size() < maxNodes || tables.containsKey(table.id())) {
        tables.put(table.id(), nowMs);
      }
    }
    long ahead = waiting.keySet().stream().limit(spares.size()).takeWhile(tenant -> tenant != own)
        .count();
    return spares.stream().skip(ahead).toList();
  }

  /** The table has got a node. Only in the default tenant do the other tables need nodes of their own. */
  public void assigned(TableRecord table) {
    Map<Integer, Long> tables = waiting.remove(tenantOf(table));
    if (tables != null && tenantOf(table) == Tenant.DEFAULT_ID) {
      tables.remove(table.id());
      if (!tables.isEmpty()) {
        waiting.put(table.tenant(), tables);
      }
    }
  }

  private int tenantOf(TableRecord table) {
    return ComputeClasses.wantsShared(state, table) ? ALL_SHARED : table.tenant();
  }

  /** Forgets the tables that no longer wait. */
  public void expire(long nowMs) {
    waiting.values().forEach(tables -> tables.entrySet()
        .removeIf(each -> nowMs - each.getValue() > EXPIRY_MS || !canWake(state.table(each.getKey()))));
    waiting.values().removeIf(Map::isEmpty);
  }

  public int nodesNeeded() {
    return waiting.entrySet().stream()
        .mapToInt(each -> each.getKey() == Tenant.DEFAULT_ID ? each.getValue().size() : 1).sum();
  }

  public static boolean canWake(@Nullable TableRecord table) {
    return table != null && table.isServerless() && table.state() != TableState.DROPPING
        && table.asServerless().phase() == Phase.SUSPENDED;
  }
}
