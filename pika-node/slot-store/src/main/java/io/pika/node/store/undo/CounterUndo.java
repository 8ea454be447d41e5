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
    this.beforeBatch = slot.counters().snapshot();
    this.beforeCommand = beforeBatch;
  }

  public void beginCommand() {
    beforeCommand = slot.counters().snapshot();
  }

  public void undoCommand() {
    slot.counters().restore(beforeCommand);
  }

  public void undoBatch() {
    slot.counters().restore(beforeBatch);
  }
}
