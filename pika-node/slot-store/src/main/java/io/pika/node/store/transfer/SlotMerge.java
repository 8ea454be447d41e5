package io.pika.node.store.transfer;

import io.pika.core.model.KeySpan;
import io.pika.core.model.RangeChange;
import io.pika.node.log.LogException;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.SlotImage;
import io.pika.node.store.SlotProbe;
import io.pika.node.store.Store;
import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeyRange;
import io.pika.node.store.api.KeySpace;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * The writes of a merge of two key ranges, at their leader. Each is one ordinary record, so it is atomic and reaches the followers like
 * any other. Each may be repeated, and is synced before it returns. The slots must be closed.
 */
public final class SlotMerge {
  /** Bounds the number of rows too. */
  private static final int MIN_ROW_BYTES = 64;
  private static final byte[] FIRST = {};

  private final Store store;
  private final int table;
  private final int source;
  private final int target;

  public SlotMerge(Store store, int table, RangeChange.Merge merge) {
    this.store = store;
    this.table = table;
    this.source = merge.source();
    this.target = merge.target();
  }

  /** Orphaned keys of an earlier split could become visible again in the merged range. */
  public boolean hasOrphanedKeys() {
    return SplitChild.strays(store, table, source) != null || SplitChild.strays(store, table, target) != null;
  }

  /** A prepared write set names the keys of its slot as it was, so it must be resolved before the merge. */
  public boolean hasPreparedTransaction() {
    return isPrepared(source) || isPrepared(target);
  }

  private boolean isPrepared(int slot) {
    int stripe = store.locks().stripe(table, slot);
    store.locks().lock(stripe);
    try {
      return SlotProbe.isPrepared(store.batch(), table, slot);
    } finally {
      store.locks().unlock(stripe);
    }
  }

  public boolean isSourceTooLarge() {
    long[] bytes = {0};
    try (SlotImage image = store.images().take(table, source)) {
      return !image.read(null, (key, value) -> {
        bytes[0] += key[0] == InternalKeys.PREFIX ? 0 : Math.max(MIN_ROW_BYTES, key.length + value.length);
        return bytes[0] <= RangeChange.Merge.MAX_BYTES;
      });
    }
  }

  /**
   * Replaces the target's keys in the source's span with those of the source.
   *
   * @param allowed checked under the slots' locks
   * @return false if it was not allowed
   */
  public boolean copy(KeySpan span, long epoch, BooleanSupplier allowed) throws LogException {
    return write(target, epoch, allowed, (batch, to) -> {
      delete(to, span);
      KeySpace from = batch.slot(table, source);
      forEach(from, span,
          (key, entry) -> to.put(key,
              !entry.isCollection() ? entry : copyCollection(entry, from, to)));
    });
  }

  /** Undoes {@link #copy}. */
  public boolean rollBack(KeySpan span, long epoch, BooleanSupplier allowed) throws LogException {
    return write(target, epoch, allowed, (_, keys) -> delete(keys, span));
  }

  /** Deletes the keys of the source. Its commit decisions stay until they are forgotten. */
  public boolean retire(long epoch, BooleanSupplier allowed) throws LogException {
    return write(source, epoch, allowed, (_, keys) -> keys.clear());
  }

  /** Collection ids are unique only within a slot, so the copy gets new ones. */
  private static Entry copyCollection(Entry entry, KeySpace from, KeySpace to) {
    CollectionHead head = entry.head();
    Cleanup cleanup = switch (head.cleanup()) {
      case null -> null;
      case Cleanup.StaleMembers members -> members;
      case Cleanup.ExpiringFields fields -> new Cleanup.ExpiringFields(fields.dueMs(), fields.latestMs(),
          fields.count(), copyElements(from.elements(fields.index()), to));
    };
    long id = copyElements(from.elements(head.id()), to);
    return Entry.collection(entry.type(), new CollectionHead(id, head.size(), head.own(), cleanup),
        entry.expireAtMs());
  }

  private static long copyElements(Elements from, KeySpace to) {
    long id = to.newCollection();
    Elements copy = to.elements(id);
    try (ElementWalk walk = from.walk(FIRST, null)) {
      while (walk.next()) {
        copy.add(walk.name(), walk.value());
      }
    }
    return id;
  }

  /** Expired keys are left to the expirer. */
  private static void delete(KeySpace keys, KeySpan span) {
    List<byte[]> found = new ArrayList<>();
    forEach(keys, span, (key, _) -> found.add(key));
    found.forEach(keys::delete);
  }

  private static void forEach(KeySpace keys, KeySpan span, BiConsumer<byte[], Entry> action) {
    for (byte[] next = span.start().array(); next != null && span.contains(next);) {
      next = keys.walk(new KeyRange(next, null, KeyRange.Order.UP), Integer.MAX_VALUE, (key, entry) -> {
        boolean inside = span.contains(key);
        if (inside) {
          action.accept(key, entry);
        }
        return inside;
      });
    }
  }

  private boolean write(int slot, long epoch, BooleanSupplier allowed, BiConsumer<Batch, KeySpace> work)
      throws LogException {
    int[] stripes = IntStream.of(source, target).map(each -> store.locks().stripe(table, each)).distinct()
        .sorted().toArray();
    Batch batch = store.batch();
    store.locks().lock(stripes);
    try {
      if (!allowed.getAsBoolean() || batch.epoch(table, slot) > epoch) {
        return false;
      }
      work.accept(batch, batch.begin(table, slot, epoch));
      if (!batch.end()) {
        // Without a newer record, a deposed leader that has an unreplicated copy could win a later election.
        batch.confirm(table, slot, epoch);
      }
      batch.commit();
    } catch (LogException | RuntimeException | Error failure) {
      batch.undo();
      throw failure;
    } finally {
      store.locks().unlock(stripes);
    }
    store.log().sync();
    return true;
  }
}
