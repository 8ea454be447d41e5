package io.pika.node.store.compaction;

import io.pika.node.store.engine.EngineRange;
import io.pika.node.store.format.Layout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Notes where many keys are deleted one by one, as a flush goes over them in order: in a collection, among a slot's keys, in its index of expiry. Until RocksDB has
 * compacted such a range, every walk steps over all that was there.
 */
public final class TombstoneDensity {
  private static final int LEAST_DELETES = 256;
  /** Of a key. A range need not be exact. */
  private static final int KEPT_BYTES = 64;

  private final List<Compactor.Thinned> found = new ArrayList<>();
  private byte[] prefix = Layout.NO_VALUE;
  private byte[] first = Layout.NO_VALUE;
  private byte[] last = Layout.NO_VALUE;
  private long deletes;

  /** @param slotPrefix the same array for all keys of a slot */
  public void deleted(byte[] slotPrefix, byte[] key) {
    if (slotPrefix != prefix || !Layout.areOfOneRegion(first, key)) {
      endRange();
      prefix = slotPrefix;
      first = key;
    }
    last = key;
    deletes++;
  }

  public List<Compactor.Thinned> end() {
    endRange();
    return found;
  }

  private void endRange() {
    if (deletes >= LEAST_DELETES) {
      byte[] to = Arrays.copyOf(last, KEPT_BYTES + 1);
      to[KEPT_BYTES] = (byte) 0xff;
      byte[] from = Arrays.copyOf(first, Math.min(first.length, KEPT_BYTES));
      found.add(new Compactor.Thinned(new EngineRange(Layout.key(prefix, from), Layout.key(prefix, to)),
          deletes));
    }
    deletes = 0;
  }
}
