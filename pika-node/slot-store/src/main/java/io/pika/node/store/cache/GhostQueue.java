package io.pika.node.store.cache;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/** The hashes of entries that had to leave a {@link RowCacheSegment} unused; a newer one takes the place of an older one. Under the segment's lock. */
final class GhostQueue implements AutoCloseable {
  private final int most;
  /** Null: there was none yet. */
  private @Nullable Arena arena;
  /** Zero: none. */
  private MemorySegment hashes = MemorySegment.NULL;

  GhostQueue(int most) {
    this.most = most;
  }

  long bytes() {
    return hashes.byteSize();
  }

  /** @param entries that the segment has */
  @SuppressWarnings("MustBeClosedChecker") // The arena outlives this call.
  void add(int hash, int entries) {
    if (arena == null) {
      arena = Arena.ofShared();
      hashes = arena.allocate(JAVA_INT, most);
    }
    hashes.setAtIndex(JAVA_INT, place(hash, entries), hash);
  }

  /** Whether it was there. */
  boolean remove(int hash, int entries) {
    boolean was = arena != null && hash != 0 && hashes.getAtIndex(JAVA_INT, place(hash, entries)) == hash;
    if (was) {
      hashes.setAtIndex(JAVA_INT, place(hash, entries), 0);
    }
    return was;
  }

  /** About as many are remembered as there are entries: who comes back after more than that would not be used in the main ring either. */
  private int place(int hash, int entries) {
    return Integer.remainderUnsigned(hash, Math.clamp(Integer.highestOneBit(2 * entries), 1, most));
  }

  @Override
  public void close() {
    if (arena != null) {
      arena.close();
    }
  }
}
