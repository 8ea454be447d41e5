package io.pika.node.type.string;

import io.pika.core.bytes.Bytes;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.Expiry;
import io.pika.node.type.LongDouble;
import io.pika.node.type.Presence;
import io.pika.node.type.Refusals;
import io.pika.proxy.protocol.Numbers;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What string commands mean (Redis 7.0 {@code t_string.c}). Absent keys read as null or as an empty string, as
 * each command has it; a key of another type is refused. The hot paths are {@link #get}, {@link #put} and
 * {@link #add}: nothing is allocated there but what is stored.
 */
public final class Strings {
  /** No array is longer. */
  private static final long ARRAY_BYTES_MAX = Integer.MAX_VALUE - 64;

  private static final byte[] EMPTY = {};

  private final LongSupplier valueBytesMax;

  /** @param valueBytesMax the longest string that a command may build; asked each time, for it can be changed */
  public Strings(LongSupplier valueBytesMax) {
    this.valueBytesMax = () -> Math.min(valueBytesMax.getAsLong(), ARRAY_BYTES_MAX);
  }

  /** The longest string that a command may build. */
  public long valueBytesMax() {
    return valueBytesMax.getAsLong();
  }

  public byte @Nullable [] get(KeySpace keys, byte[] key) {
    Entry entry = find(keys, key);
    return entry == null ? null : entry.value();
  }

  /** As {@link #get}, but a key of another type reads as absent: what MGET does. */
  public byte @Nullable [] getIfString(KeySpace keys, byte[] key) {
    Entry entry = keys.find(key);
    return entry == null || entry.shownType() != Entry.STRING ? null : OpenString.valueOf(keys, entry);
  }

  /** Writes a value that stays for ever, whatever was there. */
  public void put(KeySpace keys, byte[] key, byte[] value) {
    keys.put(key, Entry.string(value, 0));
  }

  /** Writes a value if the key's presence admits it; says whether it did. */
  public boolean set(KeySpace keys, byte[] key, byte[] value, Presence presence, Expiry expiry) {
    boolean look = presence != Presence.ANY || expiry.kind() == Expiry.Kind.KEEP;
    Entry old = look ? keys.find(key) : null;
    if (!presence.admits(old != null)) {
      return false;
    }
    if (expiry.kind() == Expiry.Kind.AT && expiry.atMs() <= keys.nowMs()) {
      keys.delete(key);
      return true;
    }
    boolean keep = expiry.kind() == Expiry.Kind.KEEP && old != null;
    keys.put(key, Entry.string(value, keep ? old.expireAtMs() : expiry.atMs()));
    return true;
  }

  /** Writes all pairs of key and value if none of the keys is there; says whether it did. */
  public boolean putAllIfAbsent(KeySpace keys, List<byte[]> pairs) {
    for (int i = 0; i < pairs.size(); i += 2) {
      if (keys.find(pairs.get(i)) != null) {
        return false;
      }
    }
    for (int i = 0; i < pairs.size(); i += 2) {
      put(keys, pairs.get(i), pairs.get(i + 1));
    }
    return true;
  }

  public byte @Nullable [] getAndDelete(KeySpace keys, byte[] key) {
    byte[] value = get(keys, key);
    if (value != null) {
      keys.delete(key);
    }
    return value;
  }

  /** Deletes the key if it holds this value: 1 it did, -1 it holds another, 0 it is not there (Pika's DELVX). */
  public int deleteIfEqual(KeySpace keys, byte[] key, byte[] value) {
    byte[] held = get(keys, key);
    if (held == null) {
      return 0;
    }
    return Arrays.equals(held, value) && keys.delete(key) ? 1 : -1;
  }

  /** Writes a value if the key holds the expected one, with the results of {@link #deleteIfEqual} (Pika's SET VX). */
  public int setIfEqual(KeySpace keys, byte[] key, Bytes expected, byte[] value, Expiry expiry) {
    byte[] held = get(keys, key);
    if (held == null) {
      return 0;
    }
    return Arrays.equals(held, expected.array()) && set(keys, key, value, Presence.ANY, expiry) ? 1 : -1;
  }

  public int length(KeySpace keys, byte[] key) {
    int known = keys.peekStringLength(key);
    if (known >= 0) {
      return known;
    }
    OpenString string = OpenString.find(keys, key);
    return string == null ? 0 : string.length();
  }

  /** Adds to the whole number that the key holds; absent is 0. Returns the sum. */
  public long add(KeySpace keys, byte[] key, long delta) {
    Entry old = find(keys, key);
    long value = old == null ? 0 : number(old.value());
    long sum = value + delta;
    if (((value ^ sum) & (delta ^ sum)) < 0) {
      throw Refusals.OVERFLOW;
    }
    keys.put(key, Entry.string(Numbers.format(sum), expiryOf(old)));
    return sum;
  }

  /** Adds to the number that the key holds; absent is 0. Returns the text of the sum. */
  public byte[] addFloat(KeySpace keys, byte[] key, byte[] delta) {
    Entry old = find(keys, key);
    LongDouble value = old == null ? LongDouble.ZERO : LongDouble.parse(old.value());
    LongDouble increment = value == null ? null : LongDouble.parse(delta);
    if (value == null || increment == null) {
      throw Refusals.NOT_A_FLOAT;
    }
    LongDouble sum = value.plus(increment);
    if (!sum.isFinite()) {
      throw Refusals.NOT_FINITE;
    }
    byte[] text = sum.format();
    keys.put(key, Entry.string(text, expiryOf(old)));
    return text;
  }

  /** Adds bytes at the end; returns the new length. */
  public int append(KeySpace keys, byte[] key, byte[] suffix) {
    OpenString string = OpenString.find(keys, key);
    if (string == null) {
      put(keys, key, suffix);
      return suffix.length;
    }
    return write(string, string.length(), suffix);
  }

  /**
   * Overwrites from an offset (not negative), filling up with zero bytes; returns the new length. Nothing to write
   * changes nothing.
   */
  public int setRange(KeySpace keys, byte[] key, long offset, byte[] part) {
    OpenString string = OpenString.findOrMake(keys, key);
    return part.length == 0 ? string.length() : write(string, offset, part);
  }

  private int write(OpenString string, long offset, byte[] part) {
    long end = offset + part.length;
    if (end < 0 || end > valueBytesMax.getAsLong()) {
      throw Refusals.TOO_LONG;
    }
    string.write((int) offset, part);
    string.save();
    return string.length();
  }

  /** The bytes from start to end, both included; negative places count from the end. */
  public byte[] getRange(KeySpace keys, byte[] key, long start, long end) {
    OpenString string = OpenString.findOrMake(keys, key);
    int length = string.length();
    long from = Math.max(start < 0 ? length + start : start, 0);
    long last = Math.min(Math.max(end < 0 ? length + end : end, 0), length - 1L);
    return from > last || start < 0 && end < 0 && start > end
        ? EMPTY
        : string.read((int) from, (int) last + 1);
  }

  /** The values of two keys, empty where they are absent: what LCS compares. */
  public byte[][] both(KeySpace keys, byte[] first, byte[] second) {
    Entry one = keys.find(first);
    Entry other = keys.find(second);
    if (one != null && one.shownType() != Entry.STRING
        || other != null && other.shownType() != Entry.STRING) {
      throw Refusals.NOT_STRINGS;
    }
    return new byte[][]{one == null ? EMPTY : OpenString.valueOf(keys, one),
        other == null ? EMPTY : OpenString.valueOf(keys, other)};
  }

  /** The longest common subsequence of two values. */
  public LongestCommonSubsequence commonSubsequence(byte[] first, byte[] second) {
    if (LongestCommonSubsequence.isTooBig(first, second, valueBytesMax.getAsLong())) {
      throw Refusals.LCS_TOO_BIG;
    }
    return LongestCommonSubsequence.of(first, second);
  }

  /** The entry of a live string, with all its bytes; null: there is no such key. A key of another type is refused. */
  public static @Nullable Entry find(KeySpace keys, byte[] key) {
    Entry entry = keys.find(key);
    if (entry == null || entry.type() == Entry.STRING) {
      return entry;
    }
    if (entry.type() != Entry.PAGED_STRING) {
      throw Refusals.WRONG_TYPE;
    }
    return Entry.string(OpenString.valueOf(keys, entry), entry.expireAtMs());
  }

  static long number(byte[] text) {
    if (!Numbers.isLong(text)) {
      throw Refusals.NOT_A_LONG;
    }
    return Numbers.parseLong(text);
  }

  public static long expiryOf(@Nullable Entry entry) {
    return entry == null ? 0 : entry.expireAtMs();
  }
}
