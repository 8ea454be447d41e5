package io.pika.node.store.compaction;

import io.pika.node.store.engine.EngineMaintenance;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memtable.Memtable;
import io.pika.node.store.slot.SlotState;
import java.util.Map;
import java.util.TreeMap;

/**
 * Estimates, per table, the stored bytes that one flush makes obsolete. A delete does not know the size of its value, so a sample of the keys is
 * looked up in RocksDB before the flush writes them: all of the first ones, then ever fewer. One thread at a time.
 */
public final class GarbageSampler {
  private static final int KEYS_PER_STRIDE = 32;
  private static final int MAX_STRIDE = 512;
  /** Larger writes cause enough compactions by themselves. */
  private static final int SMALL_VALUE_BYTES = 1 << 10;

  private final EngineMaintenance maintenance;
  private final Map<Integer, Long> bytesByTable = new TreeMap<>();
  private final Stride deletes = new Stride();
  private final Stride puts = new Stride();

  private static final class Stride {
    private long seen;
    private int skipped;

    /** How many keys the next key represents; 0: it is not sampled. */
    int next() {
      if (++skipped < Math.min(MAX_STRIDE, ++seen / KEYS_PER_STRIDE)) {
        return 0;
      }
      int weight = skipped;
      skipped = 0;
      return weight;
    }
  }

  public GarbageSampler(EngineMaintenance maintenance) {
    this.maintenance = maintenance;
  }

  /**
   * Samples a write to estimate the stored bytes that it makes obsolete.
   *
   * @param value the new value, or {@link Memtable#DELETED}
   */
  public void replacing(SlotState slot, byte[] key, byte[] value) {
    if (key[0] == Layout.EXPIRY || value.length > SMALL_VALUE_BYTES) {
      return;
    }
    @SuppressWarnings("ReferenceEquality") // DELETED is a sentinel, distinct from an empty value.
    boolean deleted = value == Memtable.DELETED;
    int weight = (deleted ? deletes : puts).next();
    long stored = weight == 0 ? 0 : maintenance.storedLength(Layout.key(slot.prefix(), key));
    if (stored > (deleted ? 0 : 2 * SMALL_VALUE_BYTES)) {
      bytesByTable.merge(slot.table(), weight * stored, Long::sum);
    }
  }

  public Map<Integer, Long> bytesByTable() {
    return bytesByTable;
  }
}
