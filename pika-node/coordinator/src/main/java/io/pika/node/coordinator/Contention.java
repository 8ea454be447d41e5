package io.pika.node.coordinator;

import java.util.concurrent.atomic.AtomicLongArray;

/** Remembers which slots were found locked recently. It is only a hint, so slots may share an entry. Thread-safe. */
final class Contention {
  private static final int ENTRIES = 4096;
  private static final long MEMORY_MS = 200;

  private final AtomicLongArray untilMs = new AtomicLongArray(ENTRIES);

  void record(int table, int slot, long nowMs) {
    untilMs.set(index(table, slot), nowMs + MEMORY_MS);
  }

  boolean isContended(int table, int slot, long nowMs) {
    return nowMs < untilMs.get(index(table, slot));
  }

  private static int index(int table, int slot) {
    return Math.floorMod(table * 0x9e3779b9 + slot, ENTRIES);
  }
}
