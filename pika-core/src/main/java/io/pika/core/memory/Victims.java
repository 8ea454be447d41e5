package io.pika.core.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;

/** Chooses the holders to evict. Each tenant is given as its charges and its total. */
final class Victims {
  /** A size that was read once, so that it cannot change during a sort. */
  record Sized<T>(T item, long bytes) {}

  private Victims() {}

  /** The largest holders of the largest tenants. The budget may be exceeded by one item, so that one value can be as large as memory allows. */
  static List<Charge> beyond(long limitBytes, long usedBytes, List<Sized<List<Charge>>> tenants) {
    PriorityQueue<Sized<Deque<Sized<Charge>>>> largestFirst = new PriorityQueue<>(
        (a, b) -> Long.compare(b.bytes, a.bytes));
    tenants.forEach(tenant -> largestFirst.add(new Sized<>(evictable(tenant.item), tenant.bytes)));
    List<Charge> victims = new ArrayList<>();
    long excess = usedBytes - limitBytes;
    for (var tenant = largestFirst.poll(); tenant != null; tenant = largestFirst.poll()) {
      Sized<Charge> victim = tenant.item.poll();
      // A tenant whose memory is freed by itself must not cost a smaller one its connections.
      if (victim == null || excess <= Math.min(victim.bytes, victim.item.holder.largestItemBytes())) {
        break;
      }
      victims.add(victim.item);
      excess -= victim.bytes;
      largestFirst.add(new Sized<>(tenant.item, tenant.bytes - victim.bytes));
    }
    return victims;
  }

  private static Deque<Sized<Charge>> evictable(List<Charge> charges) {
    return new ArrayDeque<>(
        charges.stream().map(charge -> new Sized<>(charge, charge.holder.evictableBytes()))
            .filter(each -> each.bytes > 0).sorted(Comparator.comparingLong(each -> -each.bytes)).toList());
  }

  /** Of each tenant above the minimum, the largest stalled holder, and more while it would keep more than the target. */
  static List<Charge> stalled(long minimumBytes, long targetBytes, List<Sized<List<Charge>>> tenants) {
    List<Charge> victims = new ArrayList<>();
    for (Sized<List<Charge>> tenant : tenants) {
      long left = tenant.bytes;
      for (Sized<Charge> each : tenant.bytes > minimumBytes
          ? evictable(tenant.item)
          : List.<Sized<Charge>>of()) {
        if ((left == tenant.bytes || left > targetBytes)
            && each.item.holder.stalledMs() >= TenantMemory.STALL_MS) {
          victims.add(each.item);
          left -= each.bytes;
        }
      }
    }
    return victims;
  }
}
