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
import io.pika.node.store.format.Layout;
import io.pika.node.store.slot.ElementWalks;
import io.pika.node.store.slot.OrphanedKeys;
import io.pika.node.store.slot.SlotCursor;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A {@link SlotImage} as a key space with only the reads that DUMP needs. Reads block, and take no slot lock. For one thread. */
public final class ImageKeySpace implements KeySpace {
  /** A lookup also reads the rows after its key, because field expiry times are looked up in order. */
  private static final int LOOKUP_ROWS = 32;
  private static final int LOOKUP_BYTES = 64 << 10;

  private final SlotImage image;
  private final int slot;
  private final long nowMs;
  private final Runnable beforePage;
  /** Every row from the first key up to the last one, exclusive; null for a key that is absent. */
  private final NavigableMap<byte[], byte @Nullable []> window = new TreeMap<>(Layout.ORDER);
  private Map.@Nullable Entry<byte[], Entry> current;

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
  }

  /** Visits the keys that a client would see, in byte order. */
  public void forEach(BiConsumer<byte[], Entry> visitor) {
    if (image.summary().keys() == 0) {
      return;
    }
    byte[] marker = lookUp(Layout.STRAYS_KEY, Layout.after(Layout.STRAYS_KEY));
    OrphanedKeys orphans = marker == null ? null : OrphanedKeys.decode(marker);
    try (ImageWalk rows = rows(Layout.META_FROM, Layout.META_TO, KeyRange.Order.UP)) {
      while (rows.next()) {
        byte[] key = Layout.userKey(rows.key());
        if (!Layout.expired(rows.value(), nowMs) && (orphans == null || orphans.isOwn(slot, key))) {
          Entry entry = Layout.entry(rows.value());
          current = Map.entry(key, entry);
          visitor.accept(key, entry);
        }
      }
    }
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

  private byte @Nullable [] lookUp(byte[] key, byte[] end) {
    if (window.floorKey(key) == null || window.higherKey(key) == null) {
      window.clear();
      window.put(key, null);
      image.withCursor(key, end, cursor -> {
        cursor.seek(key);
        long bytes = 0;
        while (window.size() < LOOKUP_ROWS && bytes < LOOKUP_BYTES) {
          if (!cursor.next()) {
            window.put(end, null);
            return;
          }
          window.put(cursor.key(), cursor.value());
          bytes += cursor.key().length + cursor.value().length;
        }
      });
    }
    return window.get(key);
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

    ImageElements(long collection) {
      this.collection = collection;
    }

    @Override
    public byte @Nullable [] get(byte[] name) {
      return lookUp(Layout.element(collection, name), Layout.elementsTo(collection));
    }

    @Override
    public ElementWalk walk(byte[] from, byte @Nullable [] to) {
      return rows(Layout.element(collection, from), ElementWalks.bound(collection, to), KeyRange.Order.UP);
    }

    @Override
    public ElementWalk walkBack(byte[] from, byte @Nullable [] to) {
      return rows(Layout.element(collection, from), ElementWalks.bound(collection, to), KeyRange.Order.DOWN);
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
