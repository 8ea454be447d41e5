package io.pika.manager.control.usage;

import io.pika.core.model.EvictionPolicy;
import io.pika.core.model.Limits;
import io.pika.core.model.TableState;
import io.pika.manager.state.StateView;
import io.pika.manager.state.access.TenantRecord;
import io.pika.manager.state.rules.TenantTables;
import io.pika.manager.state.table.Lineage;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;

/**
 * Says who is over a storage quota. A table that evicts gives way to the others, and counts only once it has failed to for a while. One
 * thread checks; any thread reads the results.
 */
final class StorageQuotas {
  /** Longer than an upload, a fold and a usage report together. */
  private static final long GRACE_MS = 60_000;
  /** A new share is published when it differs by this fraction. */
  private static final double SHARE_STEP = 0.05;
  private static final int MIN_SHARE_DIVISOR = 100;

  private final StateView state;
  private final IntToLongFunction sizes;
  private final LongSupplier nowMs;
  /** By evicting table: since when it is far above its budget. */
  private final Map<Integer, Long> overSinceMs = new ConcurrentHashMap<>();
  private final Map<Integer, Long> shares = new ConcurrentHashMap<>();

  StorageQuotas(StateView state, IntToLongFunction sizes, LongSupplier nowMs) {
    this.state = state;
    this.sizes = sizes;
    this.nowMs = nowMs;
  }

  /** The bytes that count against the table's own quota. */
  long counted(TableRecord table) {
    long bytes = sizes.applyAsLong(table.id());
    TenantRecord tenant = state.tenant(table.tenant());
    long budget = table.details().tenancy().storageBudget(tenant == null ? Limits.NONE : tenant.limits());
    EvictionPolicy policy = budget == 0 ? EvictionPolicy.NOEVICTION : state.evictionPolicy(table);
    // A volatile policy may find nothing to evict. The files of a classic table also hold garbage.
    double tolerance = policy.coversAllKeys() || !table.isServerless() ? 2 : 1.2;
    if (!policy.evicts() || table.state() == TableState.DROPPING || bytes <= tolerance * budget) {
      overSinceMs.remove(table.id());
      return policy.evicts() ? 0 : bytes;
    }
    long now = nowMs.getAsLong();
    return now - overSinceMs.computeIfAbsent(table.id(), _ -> now) >= GRACE_MS ? bytes : 0;
  }

  /** The bytes that count against the tenant's quota. Also divides the rest among its evicting tables. */
  long counted(TenantRecord tenant, long storedBytes) {
    long quota = tenant.limits().storedBytes();
    List<TableRecord> tables = quota == 0 ? List.of() : TenantTables.live(state, tenant.id());
    List<TableRecord> caches = tables.stream()
        .filter(table -> !isExempt(table) && state.evictionPolicy(table).evicts()).toList();
    // Otherwise a tenant that uses half of its quota could not write after a restore in place, or during a reshard.
    long exempt = Math.min(quota, tables.stream().filter(StorageQuotas::isExempt)
        .mapToLong(table -> sizes.applyAsLong(table.id())).sum());
    long others = storedBytes - exempt
        - caches.stream().mapToLong(table -> sizes.applyAsLong(table.id())).sum();
    for (TableRecord table : caches) {
      long[] competitors = caches.stream().filter(other -> other.id() != table.id())
          .mapToLong(other -> sizes.applyAsLong(other.id())).sorted().toArray();
      long share = Math.max(fairShare(quota - others, competitors), Math.max(1, quota / MIN_SHARE_DIVISOR));
      long published = table.details().tenancy().evictAtBytes();
      if (Math.abs(share - (published == 0 ? quota : published)) > SHARE_STEP * share) {
        shares.put(table.id(), share);
      }
    }
    return others + caches.stream().mapToLong(this::counted).sum();
  }

  private static boolean isExempt(TableRecord table) {
    Lineage lineage = table.details().lineage();
    return table.state() == TableState.CREATING || (lineage != null && lineage.replaced());
  }

  /** What one more table gets with unlimited demand, by max-min fairness, beside others of these ascending sizes. */
  static long fairShare(long room, long[] others) {
    long left = room;
    int competing = others.length + 1;
    for (long size : others) {
      if (size < left / competing) {
        left -= size;
        competing--;
      }
    }
    return left / competing;
  }

  void forget(int table) {
    overSinceMs.remove(table);
    shares.remove(table);
  }

  /** The evicting tables that are far above their budgets. */
  Set<Integer> overBudget() {
    return Set.copyOf(overSinceMs.keySet());
  }

  /** The shares to publish, by table. One that is lost comes again with its tenant's next check. */
  Map<Integer, Long> takeShares() {
    Map<Integer, Long> taken = Map.copyOf(shares);
    taken.forEach(shares::remove);
    return taken;
  }
}
