package io.pika.node.store.collection;

import io.pika.node.store.api.Cleanup;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.KeySpace;
import io.pika.node.store.format.Layout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The expiry times of one hash's fields, opened by one command. They are a collection of their own, so the fields are stored
 * as in any other hash.
 *
 * <pre>
 * | 'f' | field |              -> atMs u64
 * | 't' | atMs u64 | field |   -> nothing
 * </pre>
 */
public final class FieldExpiries {
  private static final byte BY_FIELD = 'f';
  private static final byte BY_TIME = 't';
  private static final int TIME_PREFIX_BYTES = 1 + Long.BYTES;
  /** Above this many entries one range delete is cheaper for the next walk than single tombstones. */
  private static final int RANGE_DELETE_ABOVE = 128;

  private final long id;
  private final Elements index;
  private final long nowMs;
  private long dueMs;
  private long latestMs;
  private long count;
  private boolean latestRemoved;

  public FieldExpiries(KeySpace keys, Cleanup.ExpiringFields stored) {
    this.id = stored.index();
    this.index = keys.elements(id);
    this.nowMs = keys.nowMs();
    this.dueMs = stored.dueMs();
    this.latestMs = stored.latestMs();
    this.count = stored.count();
  }

  public static FieldExpiries empty(KeySpace keys) {
    return new FieldExpiries(keys, new Cleanup.ExpiringFields(Long.MAX_VALUE, 0, 0, keys.newCollection()));
  }

  /** Unix time in milliseconds; 0: the field has no expiry. */
  public long get(byte[] field) {
    byte[] time = index.get(byField(field));
    return time == null ? 0 : ByteBuffer.wrap(time).getLong();
  }

  /**
   * Sets a field's expiry, as Unix time in milliseconds.
   *
   * @param atMs 0 removes the expiry
   */
  public void set(byte[] field, long atMs) {
    long before = get(field);
    if (before == atMs) {
      return;
    }
    if (before != 0) {
      index.delete(byTime(before, field));
      latestRemoved |= before == latestMs;
      count--;
    }
    if (atMs == 0) {
      index.delete(byField(field));
      return;
    }
    index.put(byField(field), ByteBuffer.allocate(Long.BYTES).putLong(atMs).array());
    index.add(byTime(atMs, field), Layout.NO_VALUE);
    count++;
    dueMs = Math.min(dueMs, atMs);
    latestRemoved &= atMs < latestMs;
    latestMs = Math.max(latestMs, atMs);
  }

  public boolean isExpired(byte[] field) {
    long atMs = dueMs <= nowMs ? get(field) : 0;
    return atMs != 0 && atMs <= nowMs;
  }

  /** Counts the fields that have expired and are still stored, one step for each. */
  public long countExpired() {
    long expired = 0;
    if (dueMs <= nowMs) {
      try (ElementWalk walk = index.walk(byTime(dueMs), byTime(nowMs + 1))) {
        while (walk.next()) {
          expired++;
        }
      }
    }
    return expired;
  }

  /** A view of the hash for reading, without its expired fields. */
  public Elements live(Elements fields) {
    return dueMs <= nowMs ? new LiveFields(fields, this, index, nowMs) : fields;
  }

  /** Deletes expired fields, the oldest first, and returns their number. */
  public int deleteExpired(Elements fields, CleanupBudget budget) {
    List<byte[]> names = new ArrayList<>();
    try (ElementWalk walk = index.walk(byTime(dueMs), byTime(latestMs + 1))) {
      while (walk.next()) {
        dueMs = timeOf(walk.name());
        if (dueMs > nowMs || !budget.take(walk.name())) {
          break;
        }
        names.add(walk.name());
      }
    }
    for (byte[] name : names) {
      byte[] field = Arrays.copyOfRange(name, TIME_PREFIX_BYTES, name.length);
      fields.delete(field);
      index.delete(byField(field));
    }
    if (names.size() > RANGE_DELETE_ABOVE) {
      index.deleteRange(names.getFirst(), Layout.after(names.getLast()));
    } else {
      names.forEach(index::delete);
    }
    count -= names.size();
    return names.size();
  }

  /** What the hash's head must store after the changes; null: no field has an expiry. */
  public Cleanup.@Nullable ExpiringFields summary() {
    if (count == 0) {
      return null;
    }
    if (latestRemoved) {
      try (ElementWalk walk = index.walkBack(byTime(dueMs), byTime(latestMs + 1))) {
        if (!walk.next()) {
          throw new IllegalStateException("a hash has fewer expiry times than its head says");
        }
        latestMs = timeOf(walk.name());
      }
      latestRemoved = false;
    }
    return new Cleanup.ExpiringFields(dueMs, latestMs, count, id);
  }

  /** @param field null: after all fields */
  static byte[] byField(byte @Nullable [] field) {
    return field == null
        ? new byte[]{BY_FIELD + 1}
        : ByteBuffer.allocate(1 + field.length).put(BY_FIELD).put(field).array();
  }

  private static byte[] byTime(long atMs) {
    return byTime(atMs, Layout.NO_VALUE);
  }

  private static byte[] byTime(long atMs, byte[] field) {
    return ByteBuffer.allocate(TIME_PREFIX_BYTES + field.length).put(BY_TIME).putLong(atMs).put(field)
        .array();
  }

  private static long timeOf(byte[] name) {
    return ByteBuffer.wrap(name).getLong(1);
  }
}
