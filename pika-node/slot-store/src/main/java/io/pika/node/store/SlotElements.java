package io.pika.node.store;

import io.pika.node.store.api.ElementSnapshot;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.slot.ElementWalks;
import io.pika.node.store.slot.RandomDraw;
import io.pika.node.store.slot.SlotCursor;
import io.pika.node.store.slot.SlotLookup;
import io.pika.node.store.slot.SlotState;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The elements of one collection of a slot, during one batch. */
final class SlotElements implements Elements {
  /**
   * A collection with no more keys than this is deleted key by key: RocksDB looks at every deleted range that lies in
   * its memory on every read, so ranges are for what would be many deletes.
   */
  private static final int FEW = 128;
  /** Their names are in memory, and go to the log. */
  private static final int FEW_BYTES = 64 << 10;

  private final Batch batch;
  private final KeyReader engine;
  private final SlotState slot;
  private final long collection;
  /** Who looks for an element mostly writes it next. */
  private byte @Nullable [] lastName;
  private @Nullable HashedKey lastKey;

  SlotElements(Batch batch, KeyReader engine, SlotState slot, long collection) {
    this.batch = batch;
    this.engine = engine;
    this.slot = slot;
    this.collection = collection;
  }

  @Override
  public byte @Nullable [] get(byte[] name) {
    return batch.meter()
        .read(SlotLookup.readElement(slot, collection, hashed(name), engine, Integer.MAX_VALUE));
  }

  @Override
  public boolean has(byte[] name) {
    return batch.meter().read(SlotLookup.readElement(slot, collection, hashed(name), engine, 0)) != null;
  }

  @Override
  public void put(byte[] name, byte[] value) {
    batch.put(slot, hashed(name), value);
    batch.touch(collection);
  }

  @Override
  public void add(byte[] name, byte[] value) {
    batch.add(slot, hashed(name), value);
    batch.touch(collection);
  }

  @Override
  public void delete(byte[] name) {
    batch.delete(slot, key(name));
    batch.touch(collection);
  }

  @Override
  public void deleteRange(byte[] from, byte @Nullable [] to) {
    slot.reads().forget(key(from), bound(to));
    batch.deleteRange(slot, key(from), bound(to));
    batch.touch(collection);
  }

  /** Goes with its key, whose going is what others see. */
  void clear() {
    List<byte[]> keys = new ArrayList<>();
    long bytes = 0;
    try (SlotCursor cursor = cursor(FROM_START, null)) {
      cursor.seek(key(FROM_START));
      while (keys.size() <= FEW && bytes <= FEW_BYTES && cursor.next()) {
        keys.add(cursor.key());
        // A range delete is cheaper than fetching large values.
        bytes += keys.getLast().length + (batch.mayMiss() ? cursor.value().length : 0L);
      }
    }
    if (keys.size() > FEW || bytes > FEW_BYTES || keys.size() > 1 && batch.isLarge()) {
      batch.deleteRange(slot, key(FROM_START), bound(null));
    } else {
      keys.forEach(key -> batch.delete(slot, key));
    }
  }

  @Override
  public ElementWalk walk(byte[] from, byte @Nullable [] to) {
    return ElementWalks.upwards(cursor(from, to), key(from));
  }

  @Override
  public ElementWalk walkBack(byte[] from, byte @Nullable [] to) {
    return ElementWalks.downwards(cursor(from, to), bound(to));
  }

  @Override
  public @Nullable DecodedRows takeDecoded() {
    return slot.ranges().decoded().take(collection);
  }

  @Override
  public long decodedBytesMax() {
    return slot.ranges().decoded().bytesMax();
  }

  @Override
  public void keepDecoded(DecodedRows rows) {
    slot.ranges().decoded().keep(collection, rows);
  }

  @Override
  public @Nullable ElementSnapshot snapshot(byte[] from, byte @Nullable [] to) {
    Attempt attempt = batch.attempt();
    if (attempt != null && attempt.isDryRun()) {
      return null;
    }
    batch.meter().copy(slot.entriesInMemory());
    return batch.isRecordOpen()
        ? batch.snapshots().takeUnshared(slot, key(from), bound(to), collection)
        : batch.snapshots().take(slot, key(from), bound(to), collection);
  }

  @Override
  public byte @Nullable [] random(byte[] from, byte @Nullable [] to, RandomGenerator random) {
    try (SlotCursor cursor = cursor(from, to)) {
      byte[] drawn = RandomDraw.draw(cursor, key(from), bound(to), random);
      cursor.seek(drawn);
      if (!cursor.next()) {
        cursor.seek(key(from));
        return cursor.next() ? Layout.nameOf(cursor.key()) : null;
      }
      return Layout.nameOf(cursor.key());
    }
  }

  private SlotCursor cursor(byte[] from, byte @Nullable [] to) {
    return SlotCursor.ofElements(batch.meter(), slot, engine, collection,
        new SlotCursor.Bounds(key(from), bound(to)));
  }

  private HashedKey hashed(byte[] name) {
    HashedKey key = lastKey;
    if (key == null || name != lastName) {
      key = HashedKey.of(key(name));
      lastName = name;
      lastKey = key;
    }
    return key;
  }

  private byte[] key(byte[] name) {
    return Layout.element(collection, name);
  }

  private byte[] bound(byte @Nullable [] to) {
    return ElementWalks.bound(collection, to);
  }
}
