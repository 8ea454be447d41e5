package io.pika.node.command.registry;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.HashSlots;
import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.node.engine.task.Escalation;
import io.pika.node.store.api.KeySpace;
import org.jspecify.annotations.Nullable;

/**
 * How a table is partitioned, for the handlers whose arguments do not name all their keys.
 */
public record TableSlots(Partitioner partitioner, CrossSlot mode) {
  public static final TableSlots ONE = new TableSlots(new HashSlots(1), CrossSlot.REFUSE);

  public static TableSlots of(@Nullable Table table) {
    return table == null ? ONE : new TableSlots(table.partitioner(), table.crossSlot());
  }

  /** Whether a handler may use this key. On an atomic table it escalates instead of returning false. */
  public boolean reach(KeySpace keys, byte[] key) {
    return keys.slot() == Partitioner.SEVERAL || partitioner.slot(key) == keys.slot() || escalate();
  }

  /** Like {@link #reach}, for all keys of the table. */
  public boolean reachAll(KeySpace keys) {
    return keys.slot() == Partitioner.SEVERAL || partitioner.slots() == 1 || escalate();
  }

  private boolean escalate() {
    if (mode == CrossSlot.ATOMIC) {
      throw Escalation.signal();
    }
    return false;
  }
}
