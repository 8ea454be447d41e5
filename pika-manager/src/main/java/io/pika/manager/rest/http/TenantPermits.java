package io.pika.manager.rest.http;

import java.util.HashMap;
import java.util.Map;

/** A non-blocking semaphore with a share for each tenant. Idle tenants take no memory. Thread-safe. */
public final class TenantPermits {
  private final int maxPerTenant;
  private final int maxTotal;
  private final Map<Integer, Integer> held = new HashMap<>();
  private int total;

  public TenantPermits(int maxPerTenant, int maxTotal) {
    this.maxPerTenant = maxPerTenant;
    this.maxTotal = maxTotal;
  }

  public synchronized boolean tryAcquire(int tenant) {
    if (total == maxTotal || held.getOrDefault(tenant, 0) == maxPerTenant) {
      return false;
    }
    held.merge(tenant, 1, Integer::sum);
    total++;
    return true;
  }

  public synchronized void release(int tenant) {
    held.computeIfPresent(tenant, (_, count) -> count == 1 ? null : count - 1);
    total--;
  }
}
