package io.pika.node.store.transfer;

import io.pika.node.store.Store;
import io.pika.node.store.api.SlotEntry;
import io.pika.node.store.api.SlotSummary;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Fills slots of a store that is never opened again after a crash, such as a compute node's. It is a {@link SlotRebuild} without the two
 * RocksDB flushes per slot that make one crash-safe. Slots come one after the other, on one thread.
 */
public final class SlotLoader {
  private final Store store;
  private final int table;
  private @Nullable SlotRebuild current;

  public SlotLoader(Store store, int table) {
    this.store = store;
    this.table = table;
  }

  /** The first call for a slot discards what the store has of it. */
  public void write(int slot, List<SlotEntry> entries) {
    rebuild(slot).write(entries);
  }

  /**
   * Completes a slot after its last entry.
   *
   * @throws IllegalArgumentException the entries do not match the summary
   */
  public void finish(int slot, SlotSummary summary) {
    SlotRebuild rebuild = rebuild(slot);
    current = null;
    rebuild.open(rebuild.writeHeader(summary));
  }

  private SlotRebuild rebuild(int slot) {
    if (current == null) {
      current = Objects.requireNonNull(SlotRebuild.mark(store, table, slot, epoch -> true));
    }
    return current;
  }
}
