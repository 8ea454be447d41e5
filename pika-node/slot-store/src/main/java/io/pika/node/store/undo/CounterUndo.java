package io.pika.node.store.undo;

import io.pika.node.store.api.KeyspaceCounters;
import io.pika.node.store.slot.SlotState;

/** Restores a slot's INFO counters, so that a command that misses and repeats counts once. */
public final class CounterUndo {
  private final SlotState slot;
  private final KeyspaceCounters beforeBatch;
  private KeyspaceCounters beforeCommand;

  public CounterUndo(SlotState slot) {
    this.slot = slot;
    this.beforeBatch = slot.counters();
    this.beforeCommand = beforeBatch;
  }

  public void beginCommand() {
    beforeCommand = slot.counters();
  }

  public void undoCommand() {
    slot.restoreCounters(beforeCommand);
  }

  public void undoBatch() {
    slot.restoreCounters(beforeBatch);
  }
}
