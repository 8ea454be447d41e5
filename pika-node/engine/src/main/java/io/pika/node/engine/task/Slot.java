package io.pika.node.engine.task;

/** A slot of a table. */
public record Slot(int table, int slot) {
  public static Slot of(SlotTask task) {
    return new Slot(task.table(), task.slot());
  }
}
