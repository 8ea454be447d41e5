package io.pika.node.store.slot;

import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.cache.CachedRange;
import io.pika.node.store.cache.RowCache;
import io.pika.node.store.cache.SlotRangeCache;
import io.pika.node.store.engine.KeyReader;
import io.pika.node.store.format.EntryStub;
import io.pika.node.store.format.Layout;
import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memtable.Memtable;
import org.jspecify.annotations.Nullable;

/**
 * Point lookups in a slot: the memtables first, then the caches, then the storage engine, which may block. The caller
 * holds the slot's lock. A hot path.
 */
@SuppressWarnings("ReferenceEquality") // DELETED and ABSENT are sentinel arrays.
public final class SlotLookup {
  private SlotLookup() {}

  /** For assertions: bypasses the caches. */
  public static boolean has(SlotState slot, byte[] key, KeyReader engine) {
    byte[] found = slot.find(key);
    return found == null
        ? slot.isStored() && engine.get(Layout.key(slot.prefix(), key)) != null
        : found != Memtable.DELETED;
  }

  /** Caches the neighbours of a key. Returns false if that does not pay, or a flush may be changing them. */
  public static boolean cacheRange(SlotState slot, byte[] key, SlotRangeCache.Region region,
      KeyReader engine) {
    return slot.flushing() == null && switch (engine) {
      case NonBlockingReader remote -> remote.cacheRange(key, region);
      case DryRunReader _ -> false;
      default -> slot.ranges().read(key, region, slot.prefix(), engine);
    };
  }

  /** Returns an element's value, possibly truncated to {@code maxBytes}, or null if it is absent. */
  public static byte @Nullable [] readElement(SlotState slot, long collection, HashedKey key,
      KeyReader engine, int maxBytes) {
    byte[] found = slot.find(key, maxBytes);
    if (found != null) {
      return found == Memtable.DELETED ? null : found;
    }
    if (!slot.mayStore(collection)) {
      return null;
    }
    byte[] known = slot.reads().get(key, maxBytes);
    if (known != null) {
      return known == RowCache.ABSENT ? null : known;
    }
    SlotRangeCache.Region region = SlotRangeCache.Region.elements(collection);
    // Rule out a Bloom filter false positive first: caching the neighbours costs as much as a hundred commands.
    if (slot.reads().isFiltered() && !slot.ranges().knows(key.bytes())) {
      byte[] read = readStored(slot, key, engine, maxBytes);
      if (read != null) {
        cacheRange(slot, key.bytes(), region, engine);
      }
      return read;
    }
    CachedRange.Reader around = slot.ranges().forLookup(key.bytes());
    if (around == null && cacheRange(slot, key.bytes(), region, engine)) {
      around = slot.ranges().forLookup(key.bytes());
    }
    return around == null ? readStored(slot, key, engine, maxBytes) : around.value(key.bytes());
  }

  /** Returns null if the key is absent. */
  public static byte @Nullable [] read(SlotState slot, HashedKey key, KeyReader engine) {
    return read(slot, key, engine, Integer.MAX_VALUE);
  }

  /** Like {@link #read}, but may return only the entry's header, which is all that an overwrite needs. */
  public static byte @Nullable [] readHead(SlotState slot, HashedKey key, KeyReader engine) {
    return read(slot, key, engine, Layout.HEAD_BYTES);
  }

  /** Like {@link #read}, but may return an {@link EntryStub} in place of fetching a long entry. */
  public static byte @Nullable [] readStub(SlotState slot, HashedKey key, KeyReader engine) {
    if (!(engine instanceof NonBlockingReader remote) || !slot.isStored() || slot.isInLayers(key)) {
      return read(slot, key, engine);
    }
    byte[] known = slot.reads().get(key, Integer.MAX_VALUE);
    if (known != null) {
      return known == RowCache.ABSENT ? null : known;
    }
    byte[] prefixed = Layout.key(slot.prefix(), key.bytes());
    try {
      byte[] found = remote.getCachedStub(prefixed);
      if (found == null || !EntryStub.isStub(found)) {
        slot.reads().put(key.bytes(), found, Integer.MAX_VALUE);
      }
      return found;
    } catch (CacheMissException _) {
      // Fetching the head caches the length for the next attempt. If the cache loses it, only the whole entry tells.
      byte[] head = remote.getHead(prefixed);
      return head == null || head.length != Layout.HEAD_BYTES ? head : read(slot, key, engine);
    }
  }

  private static byte @Nullable [] read(SlotState slot, HashedKey key, KeyReader engine, int maxBytes) {
    byte[] found = slot.find(key, maxBytes);
    if (found != null) {
      return found == Memtable.DELETED ? null : found;
    }
    return slot.isStored() ? readBelow(slot, key, engine, maxBytes) : null;
  }

  private static byte @Nullable [] readBelow(SlotState slot, HashedKey key, KeyReader engine,
      int maxBytes) {
    byte[] known = key.stored() == null ? slot.reads().get(key, maxBytes) : key.stored();
    if (known != null) {
      return known == RowCache.ABSENT ? null : known;
    }
    return readStored(slot, key, engine, maxBytes);
  }

  private static byte @Nullable [] readStored(SlotState slot, HashedKey key, KeyReader engine,
      int maxBytes) {
    byte[] prefixed = Layout.key(slot.prefix(), key.bytes());
    if (maxBytes <= Layout.HEAD_BYTES && key.bytes()[0] == Layout.META
        && engine instanceof NonBlockingReader remote) {
      byte[] head = remote.getHead(prefixed);
      // The row cache would take an entry that was cut for a whole one.
      if (head == null || head.length != Layout.HEAD_BYTES) {
        slot.reads().put(key.bytes(), head, maxBytes);
      }
      return head;
    }
    byte[] read = engine.get(prefixed);
    slot.reads().put(key.bytes(), read, maxBytes);
    return read;
  }
}
