package io.pika.node.command.registry;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.HashSlots;
import io.pika.core.model.Partitioner;
import io.pika.core.model.Table;
import io.pika.core.model.Tenant;
import io.pika.node.engine.task.Escalation;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.routing.TableCursors;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * How a table is partitioned, for the handlers whose arguments do not name all their keys.
 *
 * @param isIndex whether a client may mean this table by a database index
 * @param cursors by feature level
 */
public record TableSlots(Partitioner partitioner, CrossSlot mode, LongPredicate isIndex,
    IntFunction<TableCursors> cursors) {
  public static final TableSlots ONE = new TableSlots(new HashSlots(1), CrossSlot.REFUSE);

  public TableSlots(Partitioner partitioner, CrossSlot mode) {
    this(partitioner, mode, index -> index == 0, level -> TableCursors.of(null, level));
  }

  public static TableSlots of(@Nullable Table table) {
    return table == null
        ? ONE
        : new TableSlots(table.partitioner(), table.crossSlot(), index -> isIndex(table, index),
            level -> TableCursors.of(table, level));
  }

  /** After a login that names a table, index 0 means that table. */
  private static boolean isIndex(Table table, long index) {
    boolean named = table.tenant() == Tenant.DEFAULT_ID
        ? table.isServerless()
        : table.database() >= Tenant.DATABASES;
    return index == table.database() || (index == 0 && named);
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
