package io.pika.node.store;

import io.pika.node.store.api.ElementSnapshot;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyFilter;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.api.KeyVisitor;
import io.pika.node.store.api.ScanPage;
import io.pika.node.store.api.StoreException;
import io.pika.node.store.format.Layout;
import io.pika.node.store.format.PackedRows;
import io.pika.node.store.slot.ElementWalks;
import io.pika.node.store.slot.OrphanedKeys;
import io.pika.node.store.slot.SlotCursor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A {@link SlotImage} as a key space with only the reads that DUMP needs. Reads block, and take no slot lock. For one thread. */
public final class ImageKeySpace implements KeySpace {
  /** Bounds the keys that are sorted together. */
  private static final int BATCH_BYTES = 4 << 20;
  private static final int ENTRY_OVERHEAD_BYTES = 128;

  private final SlotImage image;
  private final int slot;
  private final long nowMs;
  private final Runnable beforePage;
  /** Two windows, because a walk over fields alternates with lookups of their expiry times. */
  private final ImageWindow walks;
  private final ImageWindow lookups;
  private Map.@Nullable Entry<byte[], Entry> current;
  /** Null unless the current key is a packed collection. */
  private @Nullable PackedRows currentRows;

  /**
   * Opens the view.
   *
   * @param nowMs the time at which expiry is judged
   * @param beforePage may throw to end a long walk
   */
  public ImageKeySpace(SlotImage image, int slot, long nowMs, Runnable beforePage) {
    this.image = image;
    this.slot = slot;
    this.nowMs = nowMs;
    this.beforePage = beforePage;
    this.walks = new ImageWindow(image);
    this.lookups = new ImageWindow(image);
  }

  /** Visits the keys that a client would see, in no particular order. Throws if the slot counts more keys than it has. */
  public void forEach(BiConsumer<byte[], Entry> visitor) {
    if (image.summary().keys() == 0) {
      return;
    }
    byte[] marker = lookUp(Layout.STRAYS_KEY);
    OrphanedKeys orphans = marker == null ? null : OrphanedKeys.decode(marker);
    List<Map.Entry<byte[], byte[]>> batch = new ArrayList<>();
    long bytes = 0;
    long found = 0;
    try (ImageWalk rows = rows(Layout.META_FROM, Layout.META_TO, KeyRange.Order.UP)) {
      while (rows.next()) {
        found++;
        byte[] key = Layout.userKey(rows.key());
        if (!Layout.expired(rows.value(), nowMs) && (orphans == null || orphans.isOwn(slot, key))) {
          batch.add(Map.entry(key, rows.value()));
          bytes += key.length + rows.value().length + ENTRY_OVERHEAD_BYTES;
        }
        if (bytes >= BATCH_BYTES) {
          drain(batch, visitor);
          bytes = 0;
        }
      }
    }
    if (orphans == null && found < image.summary().keys()) {
      throw new StoreException(StoreException.Kind.DAMAGED,
          "slot " + slot + " counts " + image.summary().keys() + " keys, but only " + found + " can be read");
    }
    drain(batch, visitor);
  }

  /** Elements are stored by collection id, so this order lets one read serve several small collections. */
  private void drain(List<Map.Entry<byte[], byte[]>> batch, BiConsumer<byte[], Entry> visitor) {
    batch.sort(Comparator
        .comparingLong(
            each -> Layout.hasSeparateRows(each.getValue()) ? Layout.collectionOf(each.getValue()) : 0));
    for (Map.Entry<byte[], byte[]> each : batch) {
      Entry entry = Layout.entry(each.getValue());
      current = Map.entry(each.getKey(), entry);
      currentRows = Layout.isPacked(each.getValue()) ? PackedRows.of(each.getValue()) : null;
      visitor.accept(each.getKey(), entry);
    }
    batch.clear();
  }

  /** Finds only the key that is being visited. */
  @Override
  public Entry find(byte[] key) {
    if (current == null || !Arrays.equals(current.getKey(), key)) {
      throw unsupported();
    }
    return current.getValue();
  }

  private ImageWalk rows(byte[] from, byte[] to, KeyRange.Order order) {
    return new ImageWalk(image, new SlotCursor.Bounds(from, to), order, beforePage);
  }

  private byte @Nullable [] lookUp(byte[] key) {
    return Objects.requireNonNull(lookups.read(key, Layout.after(key))).get(key);
  }

  @Override
  public Elements elements(long collection) {
    return new ImageElements(collection);
  }

  @Override
  public int table() {
    return image.table();
  }

  @Override
  public int slot() {
    return slot;
  }

  @Override
  public long nowMs() {
    return nowMs;
  }

  @Override
  public boolean isWorkBounded() { return false; }

  @Override
  public void work(int steps) {
    beforePage.run();
  }

  @Override
  public long keys() {
    return image.summary().keys();
  }

  @Override
  public int featureLevel() {
    throw unsupported();
  }

  @Override
  public Savepoint savepoint() {
    throw unsupported();
  }

  @Override
  public void put(byte[] key, Entry entry) {
    throw unsupported();
  }

  @Override
  public boolean delete(byte[] key) {
    throw unsupported();
  }

  @Override
  public void deleteEmptied(byte[] key) {
    throw unsupported();
  }

  @Override
  public void rename(byte[] from, byte[] to) {
    throw unsupported();
  }

  @Override
  public long newCollection() {
    throw unsupported();
  }

  @Override
  public boolean expireAt(byte[] key, long atMs) {
    throw unsupported();
  }

  @Override
  public ScanPage scan(byte @Nullable [] after, KeyFilter filter, int limit) {
    throw unsupported();
  }

  @Override
  public byte[] walk(KeyRange range, int limit, KeyVisitor visitor) {
    throw unsupported();
  }

  @Override
  public byte[] randomKey(RandomGenerator random) {
    throw unsupported();
  }

  @Override
  public void clear() {
    throw unsupported();
  }

  @Override
  public void announce(char type, String name, byte[] key) {
    throw unsupported();
  }

  @Override
  public void publish(boolean toShard, byte[] channel, byte[] content) {
    throw unsupported();
  }

  private static UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException("a slot image can only be dumped");
  }

  private final class ImageElements implements Elements {
    private final long collection;
    private final @Nullable PackedRows packed = currentRows;

    ImageElements(long collection) {
      this.collection = collection;
    }

    @Override
    public byte @Nullable [] get(byte[] name) {
      return packed != null ? packed.get(name) : lookUp(Layout.element(collection, name));
    }

    @Override
    public ElementWalk walk(byte[] from, byte @Nullable [] to) {
      if (packed != null) {
        return packed.walk(from, to);
      }
      return rows(Layout.element(collection, from), ElementWalks.bound(collection, to), KeyRange.Order.UP)
          .through(walks);
    }

    @Override
    public ElementWalk walkBack(byte[] from, byte @Nullable [] to) {
      if (packed != null) {
        return packed.walkBack(from, to);
      }
      return rows(Layout.element(collection, from), ElementWalks.bound(collection, to), KeyRange.Order.DOWN)
          .through(walks);
    }

    @Override
    public void put(byte[] name, byte[] value) {
      throw unsupported();
    }

    @Override
    public void add(byte[] name, byte[] value) {
      throw unsupported();
    }

    @Override
    public void delete(byte[] name) {
      throw unsupported();
    }

    @Override
    public void deleteRange(byte[] from, byte @Nullable [] to) {
      throw unsupported();
    }

    @Override
    public byte[] random(byte[] from, byte @Nullable [] to, RandomGenerator random) {
      throw unsupported();
    }

    @Override
    public ElementSnapshot snapshot(byte[] from, byte @Nullable [] to) {
      throw unsupported();
    }
  }
}
