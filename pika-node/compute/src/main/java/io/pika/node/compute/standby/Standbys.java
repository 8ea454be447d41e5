package io.pika.node.compute.standby;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.model.Table;
import io.pika.node.storage.TableReads;
import io.pika.node.store.Store;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The standbys of a compute node, at most one per table. A standby can outlive the role that opened it, so a reader that becomes the writer
 * keeps its cache. Calls that change the same table must not overlap.
 */
public final class Standbys implements AutoCloseable {
  record Parts(Store store, TableReads.Source storage, LongSupplier nanoTime) {}

  private final Parts parts;
  private final Function<Table, CommittedLog> logs;
  private final Map<Integer, Standby> byTable = new ConcurrentHashMap<>();
  private final StandbyMetrics metrics = new StandbyMetrics(byTable.values());

  public Standbys(Store store, TableReads.Source storage, Function<Table, CommittedLog> logs) {
    this(new Parts(store, storage, System::nanoTime), logs);
  }

  Standbys(Parts parts, Function<Table, CommittedLog> logs) {
    this.parts = parts;
    this.logs = logs;
  }

  /** Starts to follow an inclusive range of slots in the background, unless a standby follows them already. */
  public Standby open(Table table, int fromSlot, int toSlot) {
    AttachedTable.Slots slots = new AttachedTable.Slots(table.id(), fromSlot, toSlot);
    Standby standby = covering(slots);
    if (standby == null) {
      close(table.id());
      standby = new Standby(parts, slots, logs.apply(table), metrics);
      byTable.put(table.id(), standby);
      standby.start();
    }
    return standby;
  }

  /** Ends the table's standby and returns its slots as of the fence. If it returns null, the store does not have the table. */
  public @Nullable AttachedTable promote(Wal.Writer writer, Wal.Fenced fenced) throws InterruptedException {
    try {
      Standby standby = covering(new AttachedTable.Slots(writer.table(), writer.fromSlot(), writer.toSlot()));
      return standby == null ? null : standby.promote(writer, fenced);
    } finally {
      close(writer.table());
    }
  }

  private @Nullable Standby covering(AttachedTable.Slots slots) {
    Standby standby = byTable.get(slots.table());
    return standby != null && standby.failure() == null && standby.slots().contains(slots) ? standby : null;
  }

  /** Whether a standby may serve reads of the slot. Any thread; a hot path. */
  public boolean isFresh(int table, int slot) {
    Standby standby = byTable.get(table);
    return standby != null && slot >= standby.slots().from() && slot <= standby.slots().to()
        && standby.isFresh();
  }

  public MeterBinder metrics() {
    return metrics;
  }

  /** Ends the table's standby, if it has one, and removes its data from the store. */
  public void close(int table) {
    Standby standby = byTable.remove(table);
    if (standby != null) {
      standby.close();
    }
  }

  @Override
  public void close() {
    byTable.keySet().forEach(this::close);
  }
}
