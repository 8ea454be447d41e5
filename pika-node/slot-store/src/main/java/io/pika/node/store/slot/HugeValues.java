package io.pika.node.store.slot;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a slot whose values were too long to copy on an event loop when they were last seen. {@link WorkMeter} learns a length only
 * after the copy; this hint sends a command to a worker before it. Guarded by the slot's lock.
 */
public final class HugeValues {
  /** Reading this much exceeds an event loop's work bound in any case. */
  private static final int MIN_BYTES = 10 << 20;
  private static final int MAX_KEYS = 4096;

  private @Nullable Set<Integer> hashes;

  public boolean contains(byte[] key) {
    return hashes != null && hashes.contains(Arrays.hashCode(key));
  }

  /** Records the entry that was read or written; null if the key is absent. */
  public void update(byte[] key, byte @Nullable [] entry) {
    if (entry != null && entry.length >= MIN_BYTES) {
      if (hashes == null || hashes.size() == MAX_KEYS) {
        hashes = new HashSet<>();
      }
      hashes.add(Arrays.hashCode(key));
    } else if (hashes != null && hashes.remove(Arrays.hashCode(key)) && hashes.isEmpty()) {
      hashes = null;
    }
  }
}
