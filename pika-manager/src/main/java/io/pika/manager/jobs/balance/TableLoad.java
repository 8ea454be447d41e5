package io.pika.manager.jobs.balance;

import io.pika.core.model.KeyRanges;
import io.pika.core.model.RangeChange;
import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.core.rpc.Order;
import io.pika.core.rpc.OrderAnswer;
import io.pika.core.rpc.SlotLoad;
import io.pika.core.rpc.SlotLoadOrder;
import io.pika.manager.control.Term;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What the leaders of a table report about its slots. Slots whose leader is silent or outdated are missing. */
public record TableLoad(Map<Integer, SlotLoad> slots) {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  public static TableLoad ask(Term term, Table table) throws InterruptedException {
    Map<Integer, SlotLoad> slots = new ConcurrentHashMap<>();
    List<Thread> calls = table.ranges().stream().map(SlotRange::leader).distinct()
        .map(node -> Thread.startVirtualThread(() -> ask(term, table, node, slots))).toList();
    for (Thread call : calls) {
      call.join();
    }
    return new TableLoad(slots);
  }

  private static void ask(Term term, Table table, int node, Map<Integer, SlotLoad> slots) {
    try {
      OrderAnswer answer = term.orders().question(node,
          Order.newBuilder().setSlotLoad(SlotLoadOrder.newBuilder().setTable(table.id())), TIMEOUT);
      if (answer != null) {
        answer.getSlotLoad().getSlotsList().stream()
            .filter(load -> load.getSlot() < table.slots()
                && load.getEpoch() == table.range(load.getSlot()).epoch())
            .forEach(load -> slots.put(load.getSlot(), load));
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** All zeros for a missing slot. */
  public SlotLoad of(int slot) {
    return slots.getOrDefault(slot, SlotLoad.getDefaultInstance());
  }

  /** Whether every slot has a size and a rate. */
  boolean covers(Table table) {
    return table.liveSlots().stream()
        .allMatch(slot -> slots.containsKey(slot) && of(slot).getOpsPerSecond() >= 0);
  }

  /** Joins the range at this index with the one before it, by copying the smaller one. */
  public RangeChange.Merge mergeAt(KeyRanges ranges, int index) {
    int left = ranges.ranges().get(index - 1).slot();
    int right = ranges.ranges().get(index).slot();
    boolean leftIsSmaller = Comparator.comparingLong(SlotLoad::getBytes).thenComparingLong(SlotLoad::getKeys)
        .compare(of(left), of(right)) < 0;
    return leftIsSmaller
        ? new RangeChange.Merge(left, right, RangeChange.Phase.PREPARE)
        : new RangeChange.Merge(right, left, RangeChange.Phase.PREPARE);
  }
}
