package io.pika.node.control.lease;

import io.pika.core.rpc.SlotsAsked;
import java.util.ArrayList;
import java.util.List;

/** Slots with epochs as messages name them: neighbours together. Slots of a table are to be added in ascending order. */
public final class SlotList {
  private final List<SlotsAsked> slots = new ArrayList<>();

  public void add(int table, int slot, long epoch) {
    SlotsAsked last = slots.isEmpty() ? SlotsAsked.getDefaultInstance() : slots.getLast();
    boolean goesOn = !slots.isEmpty() && last.getTable() == table && last.getTo() + 1 == slot
        && last.getEpoch() == epoch;
    if (goesOn) {
      slots.set(slots.size() - 1, last.toBuilder().setTo(slot).build());
    } else {
      slots.add(SlotsAsked.newBuilder().setTable(table).setFrom(slot).setTo(slot).setEpoch(epoch).build());
    }
  }

  public List<SlotsAsked> slots() {
    return List.copyOf(slots);
  }
}
