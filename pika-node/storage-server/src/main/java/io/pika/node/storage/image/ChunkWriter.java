package io.pika.node.storage.image;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.RangeDeletes;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.EntryKind;
import io.pika.node.storage.entry.Keys;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/** Collects the entries of one chunk, and what its index entry says about them. */
final class ChunkWriter implements AutoCloseable {
  private final ChunkContent content;
  private final ChunkRef.Builder chunk = ChunkRef.newBuilder();
  private final IntStream.Builder hashes = IntStream.builder();
  private ByteBuffer lastKey = ByteBuffer.allocate(0);
  private int rawBytes;

  ChunkWriter(ChunkContent content) {
    this.content = content;
  }

  int size() {
    return rawBytes;
  }

  int slot() {
    return chunk.getSlot();
  }

  void add(Entry entry) throws StorageException {
    ByteBuffer key = ByteBuffer.wrap(Keys.bound(entry.key().key()));
    if (size() == 0) {
      chunk.setSlot(entry.key().slot()).setFirstKey(ByteString.copyFrom(key.array()));
    }
    hashes.add(BloomFilter.hash(entry.key().key()));
    if (Keys.isElement(key)
        && !(Keys.isElement(lastKey) && Keys.collection(lastKey).equals(Keys.collection(key)))) {
      hashes.add(BloomFilter.collectionHash(key));
    }
    if (entry.deletedBefore()) {
      addDeletedGap(key);
    }
    if (entry.deletedBefore() || entry.deletedAfter()) {
      chunk.getRangeDeletesBuilder().setAfter(entry.deletedAfter());
    }
    if (entry.kind() != EntryKind.PUT || chunk.hasRangeDeletes()) {
      chunk.setHasTombstones(true);
    }
    content.add(entry);
    rawBytes = Math.toIntExact(rawBytes + entry.rawBytes());
    lastKey = key;
  }

  /** Deleted collections go into the filter. One span over all of them would make most lookups of elements read the chunk. */
  private void addDeletedGap(ByteBuffer end) {
    RangeDeletes.Builder ranges = chunk.getRangeDeletesBuilder();
    if (size() == 0) {
      ranges.setBefore(true);
    } else if (Keys.inOneCollection(lastKey, end)) {
      hashes.add(BloomFilter.rangeDeleteHash(lastKey));
    } else {
      if (ranges.getTo().isEmpty()) {
        ranges.setFrom(ByteString.copyFrom(lastKey.array()));
      }
      ranges.setTo(ByteString.copyFrom(end.duplicate()));
    }
  }

  ChunkRef finish() throws StorageException {
    content.finish(chunk);
    return chunk.setLastKey(ByteString.copyFrom(lastKey.array())).setRawBytes(size())
        .setFilter(ByteString.copyFrom(BloomFilter.build(hashes.build().toArray())))
        .build();
  }

  @Override
  public void close() {
    content.close();
  }
}
