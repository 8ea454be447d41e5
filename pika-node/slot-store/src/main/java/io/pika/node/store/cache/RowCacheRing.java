package io.pika.node.store.cache;

import java.util.BitSet;

/**
 * Room for entries that leave in the order of their arrival: a circle of {@link RowCacheChunks}, filled around and around. It gets another chunk where the
 * newest entries are, as long as it may, and gives back the free one behind them: so it grows and shrinks, and nothing that it has moves. An entry does
 * not lie across the end of a chunk. Under the lock of its segment.
 */
final class RowCacheRing {
  /** With the count of its bytes, in the first four: they hold no entry. */
  static final int DEAD = 1 << 31;

  private final RowCacheChunks chunks;
  private final int chunkBytes;
  /** By the number of a chunk, that of the next one. */
  private final int[] next;
  private final BitSet own = new BitSet();
  private int count;
  private int most;
  /** Behind the newest entry, which may be at the end of its chunk. */
  private int headChunk;
  private int headOffset;
  /** Where the oldest one is, or the next one will be: never at the end of a chunk. */
  private int tailChunk;
  private int tailOffset;
  /** From the head to the tail. */
  private long freeBytes;

  /** @param numbers of all chunks that there may be */
  RowCacheRing(RowCacheChunks chunks, int numbers) {
    this.chunks = chunks;
    this.chunkBytes = chunks.chunkBytes();
    this.next = new int[numbers];
    this.headOffset = chunkBytes;
  }

  /** It may have so many chunks, at least one. If it has more, see {@link #shrink}. */
  void bound(int mostChunks) {
    most = mostChunks;
  }

  boolean isTooLarge() { return count > most; }

  /** Whether nothing was ever in it. */
  boolean isNew() { return count == 0; }

  boolean isEmpty() { return freeBytes == (long) count * chunkBytes; }

  boolean has(long at) {
    return own.get(chunks.number(at));
  }

  /** @param size no more than half a chunk */
  boolean fits(int size) {
    int rest = chunkBytes - headOffset;
    return size <= rest ? freeBytes >= size : freeBytes >= rest + (count < most ? 0 : size);
  }

  /** Returns the address of so many bytes, which {@link #fits fit}. */
  long add(int size) {
    if (size > chunkBytes - headOffset) {
      enterNextChunk();
    }
    long at = chunks.address(headChunk, headOffset);
    headOffset += size;
    freeBytes -= size;
    return at;
  }

  private void enterNextChunk() {
    int rest = chunkBytes - headOffset;
    if (freeBytes - rest < chunkBytes && count < most) {
      grow();
    }
    if (rest > 0) {
      chunks.buffer(chunks.address(headChunk, 0)).putInt(headOffset, DEAD | rest);
      freeBytes -= rest;
    }
    headChunk = next[headChunk];
    headOffset = 0;
  }

  private void grow() {
    int added = chunks.reserve();
    if (count == 0) {
      headChunk = added;
      tailChunk = added;
      next[added] = added;
    }
    next[added] = next[headChunk];
    next[headChunk] = added;
    own.set(added);
    count++;
    freeBytes += chunkBytes;
  }

  /** The address of an entry, or of what is {@link #DEAD}. It must not be empty. */
  long oldest() {
    return chunks.address(tailChunk, tailOffset);
  }

  /** Its bytes stay as they are until others are added. */
  void dropOldest(int size) {
    freeBytes += size;
    tailOffset += size;
    if (tailOffset == chunkBytes) {
      tailChunk = next[tailChunk];
      tailOffset = 0;
    }
  }

  /** Frees a chunk of one that is too large. False: more of the oldest must be dropped first. */
  boolean shrink() {
    if (freeBytes - (chunkBytes - headOffset) < chunkBytes) {
      return false;
    }
    int gone = next[headChunk];
    next[headChunk] = next[gone];
    if (tailChunk == gone) {
      tailChunk = next[gone];
    }
    own.clear(gone);
    count--;
    freeBytes -= chunkBytes;
    chunks.free(gone);
    return true;
  }
}
