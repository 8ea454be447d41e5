package io.pika.node.store;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.KeyRanges;
import io.pika.core.model.KeySpan;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyHead;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySamples;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.format.Layout;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Estimates the live data of a key range. File sizes cannot: they include deleted and orphaned keys, and omit the write buffer. */
public final class SlotSampler {
  private static final int RUNS = 16;
  private static final int KEYS_PER_RUN = 8;
  private static final int HEADS_PER_RUN = 64;
  private static final int MAX_READ_BYTES = 4 << 20;
  private static final int SAMPLED_ELEMENTS = 4;

  private final Store store;

  public SlotSampler(Store store) {
    this.store = store;
  }

  /** Up to so many keys from one on. Under the slot's lock; it may miss. */
  public static KeySamples page(Batch batch, KeySpace keys, Bytes from, int limit) {
    SlotView view = batch.view(keys.table(), keys.slot());
    return new SlotKeys(batch, view, batch.reader(view.state())).sample(from.array(), limit);
  }

  /** The heads of runs of keys from random places, each key once. Blocks; the caller holds no lock. */
  List<KeyHead> heads(int table, int slot) {
    Map<Bytes, KeyHead> heads = new HashMap<>();
    for (int run = 0; run < RUNS; run++) {
      headsOfRun(table, slot, run).keys().forEach(sample -> heads.put(sample.key(), sample.head()));
    }
    return List.copyOf(heads.values());
  }

  private KeySamples headsOfRun(int table, int slot, long seed) {
    int stripe = store.locks().stripe(table, slot);
    return WorkingSet.retry(store, batches -> {
      store.locks().lock(stripe);
      try {
        Batch batch = batches.get();
        KeySpace keys = batch.view(table, slot);
        byte[] first = keys.randomKey(new SplittableRandom(seed));
        return page(batch, keys, first == null ? Bytes.EMPTY : Bytes.of(first), HEADS_PER_RUN);
      } finally {
        store.locks().unlock(stripe);
      }
    });
  }

  /** The mean size of a key with its value. Random draws favour isolated keys, so it reads runs of keys and counts each key once. */
  public long bytesPerKey(int table, int slot, RandomGenerator random) {
    int stripe = store.locks().stripe(table, slot);
    Map<Bytes, Long> sizes = new HashMap<>();
    long[] readBytes = {0};
    for (int i = 0; i < RUNS && readBytes[0] < MAX_READ_BYTES; i++) {
      store.locks().lock(stripe);
      try {
        KeySpace keys = store.batch().slot(table, slot);
        byte[] first = Objects.requireNonNullElse(keys.randomKey(random), Layout.NO_VALUE);
        keys.walk(new KeyRange(first, null, KeyRange.Order.UP), KEYS_PER_RUN, (key, entry) -> {
          sizes.computeIfAbsent(Bytes.of(key), _ -> key.length + valueBytes(keys, entry));
          readBytes[0] += entry.value().length;
          return readBytes[0] < MAX_READ_BYTES;
        });
      } finally {
        store.locks().unlock(stripe);
      }
    }
    return (long) sizes.values().stream().mapToLong(Long::longValue).average().orElse(0);
  }

  private static long valueBytes(KeySpace keys, Entry entry) {
    if (!entry.isCollection()) {
      return entry.value().length;
    }
    CollectionHead head = entry.head();
    if (Entry.isPaged(entry.type())) {
      return head.size();
    }
    long bytes = 0;
    int count = 0;
    try (ElementWalk walk = keys.elements(head.id()).walk(Layout.NO_VALUE, null)) {
      for (; count < SAMPLED_ELEMENTS && walk.next(); count++) {
        bytes += (long) walk.name().length + walk.value().length;
      }
    }
    return bytes * head.size() / Math.max(1, count);
  }

  /** The shortest boundary near the median key that leaves keys on both sides; empty if there is none. Reads a snapshot, without the lock. */
  public Bytes splitKey(int table, int slot, KeySpan span) {
    try (SlotImage image = store.images().take(table, slot)) {
      Median median = new Median(image.summary().keys() / 2);
      byte[] from = Layout.meta(span.start().array());
      image.withCursor(from, span.hasEnd() ? Layout.meta(span.end().array()) : Layout.META_TO, cursor -> {
        cursor.seek(from);
        while (!median.found && cursor.next()) {
          median.add(KeyRanges.boundaryFor(Layout.userKey(cursor.key())).array());
        }
      });
      return median.boundary;
    }
  }

  private static final class Median {
    private long keysToSkip;
    private byte @Nullable [] previous;
    private Bytes boundary = Bytes.EMPTY;
    private boolean found;

    Median(long keysToSkip) {
      this.keysToSkip = keysToSkip;
    }

    void add(byte[] group) {
      int differsAt = previous == null ? -1 : Arrays.mismatch(previous, group);
      if (differsAt >= 0) {
        boundary = Bytes.of(Arrays.copyOf(group, differsAt + 1));
        found = keysToSkip <= 0;
      }
      previous = group;
      keysToSkip--;
    }
  }
}
