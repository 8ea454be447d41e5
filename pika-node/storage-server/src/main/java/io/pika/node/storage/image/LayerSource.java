package io.pika.node.storage.image;

import static java.util.Objects.requireNonNull;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.EntryKind;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.Section;
import io.pika.node.storage.entry.SlotKey;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The entries of one layer. A chunk is read only when the index cannot answer, so hidden and reused chunks cost no request. */
final class LayerSource implements EntrySource {
  /** A scan reads ahead this many times what it has consumed. */
  private static final int READ_AHEAD_FACTOR = 8;

  private final IndexCursor index;
  private final Scan scan;
  private final Access access;
  private final int maxReadAheadBytes;
  private final boolean wantsValues;
  private long consumedBytes;
  private boolean started;
  private @Nullable IndexEntry indexed;
  private @Nullable SlotKey key;
  /** These two are null until the current chunk is read. The entry is cut until its value is asked for. */
  private @Nullable Chunk chunk;
  private @Nullable Entry entry;
  private int steps;

  /** Entries have at least the first {@code maxValueBytes} of their values. */
  LayerSource(LayerReader layer, Scan scan, Access access, int maxReadAheadBytes, int maxValueBytes) {
    this.wantsValues = maxValueBytes > Section.HEAD_BYTES;
    this.index = new IndexCursor(layer, scan);
    this.scan = scan;
    this.access = access;
    this.maxReadAheadBytes = maxReadAheadBytes;
  }

  /** What the layer says about a key. The scan must be forward. After a put, that is the current entry. */
  EntryKind lookup(SlotKey target) throws StorageException {
    skipTo(target);
    if (key == null) {
      return EntryKind.NONE;
    }
    if (key.compareTo(target) == 0) {
      load();
      return requireNonNull(entry).kind();
    }
    return deletedBehind() ? EntryKind.DELETE : EntryKind.NONE;
  }

  @Override
  public void skipTo(SlotKey target) throws StorageException {
    if (started && !isBehind(target)) {
      return;
    }
    started = true;
    if (chunk == null || chunk.stepsTo(target, scan) == chunk.size()) {
      enter(index.seek(target));
    }
    if (isBehind(target)) {
      moveTo(open().stepsTo(target, scan));
    }
  }

  private boolean isBehind(SlotKey target) {
    return key != null && scan.compare(key, target) < 0;
  }

  @Override
  public void next() throws StorageException {
    if (isUnreadSingleEntry() || steps + 1 == load().size()) {
      enter(index.next());
    } else {
      moveTo(steps + 1);
    }
  }

  /** Passes the chunk of {@link #chunkAhead}. */
  void skipChunk() throws StorageException {
    consumedBytes = 0;
    enter(index.next());
  }

  /** A large value is alone in its chunk, and is not downloaded if a newer layer replaces it. */
  private boolean isUnreadSingleEntry() {
    return chunk == null && indexed != null && Arrays.equals(indexed.firstKey(), indexed.lastKey());
  }

  private void enter(@Nullable IndexEntry next) throws StorageException {
    close();
    indexed = next;
    steps = 0;
    key = next == null ? null : scan.near(next);
    if (next == null && index.endsInDeletedGap()) {
      // The other end of the gap has been merged away. Any key below the scan can stand for it.
      key = SlotKey.MIN;
    }
    if (key != null && Keys.mayBeCut(key.key())) {
      load();
    }
  }

  private Chunk load() throws StorageException {
    Chunk opened = open();
    if (entry == null) {
      moveTo(0);
    }
    return opened;
  }

  private Chunk open() {
    if (chunk == null) {
      BlockRef block = requireNonNull(indexed).block();
      // The head of a large value is not worth its download.
      boolean onlyKeyBlock = !wantsValues && block.getLength() > Chunk.MAX_HEAP_BYTES;
      chunk = index.read(access == Access.SEEK && consumedBytes > 0 ? Access.SCAN : access,
          onlyKeyBlock
              ? IndexCursor.ONLY_NEEDED_BLOCKS
              : Math.min(maxReadAheadBytes, READ_AHEAD_FACTOR * consumedBytes));
      consumedBytes += block.getLength();
    }
    return chunk;
  }

  private void moveTo(int step) throws StorageException {
    Chunk loaded = requireNonNull(chunk);
    steps = step;
    entry = loaded.entry(scan.index(step, loaded.size()));
    key = entry.key();
  }

  @Override
  public @Nullable SlotKey key() {
    return key;
  }

  @Override
  public boolean deletedBehind() {
    return scan.isForward() ? deletedBefore() : indexed == null || deletedAfter();
  }

  @Override
  public boolean deletedAhead() throws StorageException {
    if (!isUnreadSingleEntry()) {
      load();
    }
    return scan.isForward() ? deletedAfter() : deletedBefore();
  }

  private boolean deletedBefore() {
    return entry != null ? entry.deletedBefore() : requireNonNull(indexed).deletedBefore();
  }

  private boolean deletedAfter() {
    return entry != null ? entry.deletedAfter() : requireNonNull(indexed).deletedAfter();
  }

  @Override
  public Entry entry() throws StorageException {
    Chunk loaded = load();
    if (wantsValues && requireNonNull(entry).isCut()) {
      entry = loaded.wholeEntry(scan.index(steps, loaded.size()));
    }
    return requireNonNull(entry);
  }

  /** The chunk that starts with the current entry, if any. */
  @Nullable
  IndexEntry chunkAhead() {
    return steps == 0 ? indexed : null;
  }

  @Override
  public void close() {
    if (chunk != null) {
      chunk.close();
    }
    chunk = null;
    entry = null;
  }
}
