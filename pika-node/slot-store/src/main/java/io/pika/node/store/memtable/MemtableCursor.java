package io.pika.node.store.memtable;

import io.pika.node.store.memory.HashedKey;
import org.jspecify.annotations.Nullable;

/**
 * The keys that one layer has within bounds, in order. Remembers where it was: the next key is mostly beside it. What lies
 * around may change meanwhile.
 */
public final class MemtableCursor {
  /** Null: nothing is there. */
  private final @Nullable Memtable layer;
  private final byte[] from;
  private final byte[] to;
  /** Of the key that was found last, unless something has changed. */
  private int position;
  /** That key and its record. While no record moves, they identify the position without a comparison. */
  private byte @Nullable [] found;
  private int foundAddress;
  private int foundMoves;

  /** @param to exclusive */
  public MemtableCursor(@Nullable Memtable layer, byte[] from, byte[] to) {
    this.layer = layer;
    this.from = from;
    this.to = to;
  }

  /** The first key at or after this one, which is within the bounds; null: there is none. */
  public byte @Nullable [] ceiling(byte[] key) {
    if (layer == null || layer.size() == 0) {
      return null;
    }
    EntryOrder order = layer.entries().order();
    int at = order.ceiling(key);
    order.touch(at);
    return upwards(layer.entries(), order, at);
  }

  /** Of the key that was found last; null: it has gone since. */
  public byte @Nullable [] value(byte[] key) {
    if (layer == null) {
      return null;
    }
    EntryOrder order = layer.entries().order();
    return isAt(layer.entries(), order, key)
        ? layer.entries().value(order.at(position))
        : layer.entries().get(HashedKey.of(key), Integer.MAX_VALUE);
  }

  /** {@link Memtable#DELETED} if a deleted range lies around the key; else null. */
  public byte @Nullable [] covering(byte[] key) {
    return layer == null || layer.coveredTo(key) == null ? null : Memtable.DELETED;
  }

  /** The first key after this one. */
  public byte @Nullable [] higher(byte[] key) {
    if (layer == null || layer.size() == 0) {
      return null;
    }
    EntryOrder order = layer.entries().order();
    if (isAt(layer.entries(), order, key)) {
      return upwards(layer.entries(), order, order.next(position));
    }
    int at = order.ceiling(key);
    return upwards(layer.entries(), order, order.isAt(at, key) ? order.next(at) : at);
  }

  private byte @Nullable [] upwards(MemtableEntries entries, EntryOrder order, int at) {
    int address = order.at(at);
    if (address == MemtableEntries.NONE || entries.compareKey(address, to) >= 0) {
      return null;
    }
    return moveTo(entries, at, address);
  }

  private byte[] moveTo(MemtableEntries entries, int at, int address) {
    byte[] key = entries.key(address);
    position = at;
    found = key;
    foundAddress = address;
    foundMoves = entries.moves();
    return key;
  }

  /** The entries stay the same object, because no range may be deleted during a walk. */
  private boolean isAt(MemtableEntries entries, EntryOrder order, byte[] key) {
    boolean unmoved = key == found && entries.moves() == foundMoves && order.at(position) == foundAddress;
    return unmoved || (found != null && order.isAt(position, key));
  }

  /** The last key before this one. */
  public byte @Nullable [] lower(byte[] key) {
    if (layer == null || layer.size() == 0) {
      return null;
    }
    EntryOrder order = layer.entries().order();
    int at = order.previous(isAt(layer.entries(), order, key) ? position : order.ceiling(key));
    int address = at < 0 ? MemtableEntries.NONE : order.at(at);
    if (address == MemtableEntries.NONE || layer.entries().compareKey(address, from) < 0) {
      return null;
    }
    return moveTo(layer.entries(), at, address);
  }
}
