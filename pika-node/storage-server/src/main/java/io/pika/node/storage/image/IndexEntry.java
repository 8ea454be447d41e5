package io.pika.node.storage.image;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.RangeDeletes;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import org.jspecify.annotations.Nullable;

/** A chunk or a lower index page, copied out of its {@link IndexNode}. The keys are bounds: see {@link Keys#mayBeCut}. */
@SuppressWarnings("ArrayRecordComponent") // Entries are compared by their block.
record IndexEntry(BlockRef block, int firstSlot, byte[] firstKey, int lastSlot, byte[] lastKey, long rawBytes,
    byte[] filter, boolean hasTombstones, @Nullable RangeDeletes rangeDeletes, byte[] sections) {
  ChunkRef toChunkRef() {
    ChunkRef.Builder chunk = ChunkRef.newBuilder().setBlock(block).setSlot(firstSlot)
        .setFirstKey(ByteString.copyFrom(firstKey)).setLastKey(ByteString.copyFrom(lastKey))
        .setRawBytes((int) rawBytes).setFilter(ByteString.copyFrom(filter)).setHasTombstones(hasTombstones)
        .setSections(ByteString.copyFrom(sections));
    return (rangeDeletes == null ? chunk : chunk.setRangeDeletes(rangeDeletes)).build();
  }

  /** Whether it is a chunk of version 4. */
  boolean hasSections() {
    return sections.length > 0;
  }

  SlotKey first() {
    return SlotKey.of(firstSlot, firstKey);
  }

  SlotKey last() {
    return SlotKey.of(lastSlot, lastKey);
  }

  boolean deletedBefore() {
    return rangeDeletes != null && rangeDeletes.getBefore();
  }

  boolean deletedAfter() {
    return rangeDeletes != null && rangeDeletes.getAfter();
  }

  /** Whether the chunk may have an entry with a hash, or a deleted gap, in [from, to]. */
  boolean mayAffect(SlotKey from, SlotKey to, int hash) {
    return mayContain(to, hash) || mayDelete(from, to);
  }

  /** Whether the chunk may have an entry with a hash, at or before a key. */
  boolean mayContain(SlotKey upTo, int hash) {
    return BloomFilter.mayContain(filter, hash) && first().compareTo(upTo) <= 0;
  }

  /** Whether a deleted gap in or before the chunk may touch [from, to], which is one key or part of one collection. */
  boolean mayDelete(SlotKey from, SlotKey to) {
    if (rangeDeletes == null || from.slot() != firstSlot) {
      return false;
    }
    return (rangeDeletes.getBefore() && !from.isAfter(first()))
        || (Keys.isElement(from.key())
            && BloomFilter.mayContain(filter, BloomFilter.rangeDeleteHash(from.key())))
        || (!Keys.isAfter(from.key(), rangeDeletes.getTo().asReadOnlyByteBuffer().slice())
            && Keys.compare(rangeDeletes.getFrom().asReadOnlyByteBuffer().slice(), to.key()) <= 0);
  }

  /** Reads a whole chunk, and returns whether it is sorted, can be searched, lies within the bounds, and matches the filter and the size. */
  boolean describes(Chunk chunk) throws StorageException {
    long bytes = 0;
    for (int i = 0; i < chunk.size(); i++) {
      Entry entry = chunk.wholeEntry(i);
      SlotKey key = entry.key();
      if (!mayContain(key, BloomFilter.hash(key.key()))
          || (i > 0 && chunk.entry(i - 1).key().compareTo(key) >= 0)
          || (hasSections() && chunk.stepsTo(key, Scan.ALL) != i)) {
        return false;
      }
      bytes += entry.rawBytes();
    }
    return bytes == rawBytes && !chunk.entry(chunk.size() - 1).key().isAfter(last());
  }
}
