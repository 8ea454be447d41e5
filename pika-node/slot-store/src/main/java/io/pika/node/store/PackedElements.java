package io.pika.node.store;

import io.pika.node.store.api.ElementSnapshot;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.PackedRows;
import java.util.Arrays;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The elements of a packed or new collection that a command has opened. Changes stay in memory until the entry is written. When they
 * no longer fit, the elements are unpacked into separate rows for good, and calls go to {@link SlotElements}.
 */
final class PackedElements implements Elements {
  /** A sorted set has two rows per member, and one more while a score changes. */
  private static final int MAX_ROWS = 2 * PackedRows.MAX_ELEMENTS + 1;
  private static final int ROWS_PER_STEP = 16;

  private final OpenCollections owner;
  private final Batch batch;
  private final SlotView view;
  private final long id;
  /** Null while no key refers to the collection. */
  private byte @Nullable [] key;
  /** The key's entry as last read or written. Null without a key, or if evicted. */
  private byte @Nullable [] entry;
  /** Null if evicted. */
  private @Nullable PackedRows rows;
  private @Nullable SlotElements unpacked;
  /** Whether the entry lacks changes. */
  private boolean dirty;

  PackedElements(OpenCollections owner, Batch batch, SlotView view, long id, PackedRows rows) {
    this.owner = owner;
    this.batch = batch;
    this.view = view;
    this.id = id;
    this.rows = rows;
  }

  long id() {
    return id;
  }

  @Override
  public byte @Nullable [] get(byte[] name) {
    return unpacked == null ? batch.meter().read(rows().get(name)) : unpacked.get(name);
  }

  @Override
  public boolean isPacked() { return unpacked == null; }

  @Override
  public boolean has(byte[] name) {
    if (unpacked != null) {
      return unpacked.has(name);
    }
    batch.meter().step();
    return rows().has(name);
  }

  @Override
  public void put(byte[] name, byte[] value) {
    if (unpacked != null) {
      unpacked.put(name, value);
      return;
    }
    change(rows().with(name, value));
    if (rows().count() > MAX_ROWS || (long) name.length + value.length > PackedRows.MAX_BYTES) {
      unpack();
    }
  }

  @Override
  public void add(byte[] name, byte[] value) {
    if (unpacked == null) {
      put(name, value);
    } else {
      unpacked.add(name, value);
    }
  }

  @Override
  public void delete(byte[] name) {
    if (unpacked == null) {
      change(rows().without(name));
    } else {
      unpacked.delete(name);
    }
  }

  @Override
  public void deleteRange(byte[] from, byte @Nullable [] to) {
    if (unpacked == null) {
      change(rows().without(from, to));
    } else {
      unpacked.deleteRange(from, to);
    }
  }

  @Override
  public ElementWalk walk(byte[] from, byte @Nullable [] to) {
    return unpacked == null ? rowsToWalk().walk(from, to) : unpacked.walk(from, to);
  }

  @Override
  public ElementWalk walkBack(byte[] from, byte @Nullable [] to) {
    return unpacked == null ? rowsToWalk().walkBack(from, to) : unpacked.walkBack(from, to);
  }

  @Override
  public byte @Nullable [] random(byte[] from, byte @Nullable [] to, RandomGenerator random) {
    return unpacked == null ? rowsToWalk().random(from, to, random) : unpacked.random(from, to, random);
  }

  @Override
  public @Nullable DecodedRows takeDecoded() {
    return unpacked == null ? null : unpacked.takeDecoded();
  }

  @Override
  public long decodedBytesMax() {
    return unpacked == null ? 0 : unpacked.decodedBytesMax();
  }

  @Override
  public void keepDecoded(DecodedRows decoded) {
    if (unpacked != null) {
      unpacked.keepDecoded(decoded);
    }
  }

  @Override
  public @Nullable ElementSnapshot snapshot(byte[] from, byte @Nullable [] to) {
    return unpacked == null ? rows() : unpacked.snapshot(from, to);
  }

  private PackedRows rowsToWalk() {
    PackedRows all = rows();
    batch.meter().copy(ROWS_PER_STEP + all.count());
    return all;
  }

  private PackedRows rows() {
    if (rows == null) {
      byte[] stored = Objects.requireNonNull(view.read(Objects.requireNonNull(key)));
      owner.loaded(this);
      entry = stored;
      rows = PackedRows.of(stored);
    }
    return rows;
  }

  private void change(PackedRows changed) {
    batch.meter().step();
    batch.touch(id);
    owner.changing();
    rows = changed;
    if (!dirty) {
      dirty = true;
      if (view.isRewrittenTooOften(id)) {
        unpack();
      }
    }
  }

  private void unpack() {
    if (unpacked == null) {
      PackedRows all = rows();
      SlotElements separate = view.separateRows(id);
      for (int i = 0; i < all.count(); i++) {
        separate.add(all.name(i), all.value(i));
      }
      unpacked = separate;
      rows = PackedRows.EMPTY;
    }
  }

  /** Returns the entry that the caller must write for this head: with the elements if they fit. */
  byte[] toEntry(byte[] head) {
    byte[] packed = unpacked == null ? rows().pack(head) : null;
    if (packed == null) {
      unpack();
    }
    dirty = false;
    return packed == null ? head : packed;
  }

  void attach(byte[] newKey, byte[] newEntry) {
    if (key == null) {
      owner.loaded(this);
    }
    key = newKey;
    entry = newEntry;
  }

  /** The key is about to be removed without its elements. */
  void detach(byte[] oldKey) {
    if (Arrays.equals(key, oldKey)) {
      owner.changing();
      rows = rows();
      key = null;
      entry = null;
    }
  }

  /** Deletes the elements of a key that is about to be removed or replaced. */
  void clear() {
    if (unpacked != null) {
      unpacked.clear();
    }
    rows = PackedRows.EMPTY;
    key = null;
    entry = null;
  }

  /** Frees the bytes if they can be read again. */
  void evict() {
    if (key != null && !dirty && unpacked == null) {
      rows = null;
      entry = null;
    }
  }

  /** Writes the pending changes. Elements without a key, such as the expiry times of a hash, become separate rows. */
  void flush() {
    if (key == null) {
      unpack();
    } else if (dirty) {
      view.replaceEntry(key, toEntry(Layout.withoutRows(Objects.requireNonNull(entry))));
    }
  }
}
