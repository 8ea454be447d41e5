package io.pika.node.control.lease;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Slots that are led here and for which commands wait, because their leader is about to let go of them. Mostly there are none. Any
 * thread; asked under the slots' locks, a hot path.
 */
final class PausedSlots {
  private final Set<Long> slots = ConcurrentHashMap.newKeySet();

  boolean has(int table, int slot) {
    return !slots.isEmpty() && slots.contains(key(table, slot));
  }

  void add(int table, int slot) {
    slots.add(key(table, slot));
  }

  void remove(int table, int slot) {
    slots.remove(key(table, slot));
  }

  private static long key(int table, int slot) {
    return (long) table << 32 | slot;
  }
}
