package io.pika.node.store;

import io.pika.node.store.api.KeyspaceCounters;
import io.pika.node.store.slot.SlotState;

/** Restores a slot's INFO counters, so that a command that misses and repeats counts once. */
final class CounterUndo {
  private final SlotState slot;
  private final KeyspaceCounters beforeBatch;
  private KeyspaceCounters beforeCommand;

  CounterUndo(SlotState slot) {
    this.slot = slot;
    this.beforeBatch = slot.counters();
    this.beforeCommand = beforeBatch;
  }

  void beginCommand() {
    beforeCommand = slot.counters();
  }

  void undoCommand() {
    slot.restoreCounters(beforeCommand);
  }

  void undoBatch() {
    slot.restoreCounters(beforeBatch);
  }
}
