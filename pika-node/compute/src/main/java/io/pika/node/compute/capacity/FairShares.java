package io.pika.node.compute.capacity;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the busy tenants of a shared node while other tenants are active. Together they get half of the event loops' time, in equal parts,
 * so that the quiet ones find a free loop. A tenant that is alone is not limited. Changed only under the lock of {@link NodeCapacity}.
 */
final class FairShares {
  /** A tenant that uses less of the busy tenants' time, and was not throttled lately, is never limited. */
  private static final double BUSY_PART = 0.1;
  private static final double HALF_LIFE_NANOS = 0.5e9;

  private final double busyCores;
  /** By tenant: only those that have used the CPU lately. */
  private final Map<Integer, Account> accounts = new ConcurrentHashMap<>();
  private boolean contended;

  private static final class Account {
    final CpuBudget budget = new CpuBudget();
    double recentCores;
    boolean busy;
    volatile boolean exhausted;
  }

  FairShares(int cores) {
    this.busyCores = Math.max(1, cores - 1) / 2.0;
  }

  boolean isExhausted(int tenant) {
    Account account = accounts.get(tenant);
    return account != null && account.exhausted;
  }

  /** Whether any tenant is limited, so that charges must be frequent. */
  boolean isContended() {
    return contended;
  }

  /** The map has an entry for each active tenant: the CPU nanoseconds that it used in the period. */
  void charge(Map<Integer, Double> cpuNanos, long elapsedNanos) {
    accounts.keySet().retainAll(cpuNanos.keySet());
    double kept = Math.pow(0.5, elapsedNanos / HALF_LIFE_NANOS);
    int busy = 0;
    for (Map.Entry<Integer, Double> used : cpuNanos.entrySet()) {
      Account account = accounts.computeIfAbsent(used.getKey(), _ -> new Account());
      account.recentCores = kept * account.recentCores
          + (1 - kept) * used.getValue() / Math.max(1, elapsedNanos);
      account.busy = account.exhausted || account.recentCores >= BUSY_PART * busyCores;
      busy += account.busy ? 1 : 0;
    }
    contended = busy > 0 && accounts.size() > 1;
    // Without quiet tenants there is nothing to keep free, but the busy ones still share equally.
    double cores = contended ? (busy == accounts.size() ? 2 * busyCores : busyCores) / busy : 0;
    accounts.forEach((tenant, account) -> {
      account.budget.resize(account.busy ? cores : 0);
      account.budget.charge(cpuNanos.getOrDefault(tenant, 0.0), elapsedNanos);
      account.exhausted = account.budget.isExhausted();
    });
  }
}
