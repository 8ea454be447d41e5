package io.pika.node.store.memory;

import io.pika.node.store.format.Layout;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Finds a place among sorted keys that lie all over the memory, by what they differ in: some words of each, behind what all of them begin
 * with. The keys themselves are looked at where these are alike.
 */
public final class KeyWords {
  private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class,
      ByteOrder.BIG_ENDIAN);
  private static final int FIRST_ROOM = 4;

  /** Words for each of keys that lie far apart and share little: beyond the number of a collection, and into the name of its element. */
  private static final int WIDE = 3;
  private static final int WORDS_IN_LINE = RawMemory.CACHE_LINE_BYTES / Long.BYTES;

  private final Keys keys;
  /** Words for each key. */
  private final int width;
  private byte[] shared = Layout.NO_VALUE;
  private long[] words;
  private int count;

  /** The keys, by their places. */
  public interface Keys {
    byte[] key(int place);

    int compare(int place, byte[] other);
  }

  /** @param count of keys that are there */
  public KeyWords(Keys keys, int count) {
    this(keys, count, count, WIDE);
  }

  /** Of a few keys that are much alike. @param room for so many keys in all; with more it grows */
  public static KeyWords ofNeighbours(Keys keys, int count, int room) {
    return new KeyWords(keys, count, room, 1);
  }

  private KeyWords(Keys keys, int count, int room, int width) {
    this.keys = keys;
    this.count = count;
    this.width = width;
    this.words = new long[room * width];
    share();
  }

  /** The last place whose key is not greater; -1: there is none. */
  public int floor(byte[] key) {
    return countTo(key, 0) - 1;
  }

  /** The first place whose key is not less; the count if there is none. */
  public int ceiling(byte[] key) {
    return countTo(key, -1);
  }

  /** How many keys are less than this one, or equal if the greatest order that counts is 0 and not -1. */
  private int countTo(byte[] key, int greatestOrder) {
    int order = Arrays.compareUnsigned(key, 0, Math.min(key.length, shared.length), shared, 0, shared.length);
    if (order != 0) {
      return order < 0 ? 0 : count;
    }
    long word = word(key, shared.length, key.length);
    int low = width == 1 ? linesBefore(word) * WORDS_IN_LINE : 0;
    int high = count;
    while (low < high) {
      int middle = low + high >>> 1;
      long there = words[middle * width];
      if (there < word || there == word && compareRest(middle, key) <= greatestOrder) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Reads all lines of memory side by side, where a binary search would wait for one after the other. */
  private int linesBefore(long word) {
    int lines = 0;
    for (int last = WORDS_IN_LINE - 1; last < count; last += WORDS_IN_LINE) {
      lines += words[last] < word ? 1 : 0;
    }
    return lines;
  }

  /** Of a place whose first word is the key's. */
  private int compareRest(int place, byte[] key) {
    for (int i = 1; i < width; i++) {
      int order = Long.compare(words[place * width + i],
          word(key, shared.length + i * Long.BYTES, key.length));
      if (order != 0) {
        return order;
      }
    }
    return keys.compare(place, key);
  }

  private void set(int place, byte[] key) {
    for (int i = 0; i < width; i++) {
      words[place * width + i] = word(key, shared.length + i * Long.BYTES, key.length);
    }
  }

  /** A key has come there; those behind it have moved. */
  public void added(int place) {
    if (count * width == words.length) {
      words = Arrays.copyOf(words, Math.max(FIRST_ROOM, 2 * count) * width);
    }
    System.arraycopy(words, place * width, words, (place + 1) * width, (count - place) * width);
    count++;
    changed(place);
  }

  /** Another key is there. */
  public void changed(int place) {
    byte[] key = keys.key(place);
    if (count > 1 && key.length >= shared.length && Arrays.mismatch(key, shared) >= shared.length) {
      set(place, key);
    } else {
      share();
    }
  }

  /** The key there has gone; those behind it have moved. */
  public void removed(int place) {
    count--;
    System.arraycopy(words, (place + 1) * width, words, place * width, (count - place) * width);
  }

  private void share() {
    if (count == 0) {
      shared = Layout.NO_VALUE;
      return;
    }
    // What the first and the last one have in common, all between them have too.
    byte[] first = keys.key(0);
    int common = Arrays.mismatch(first, keys.key(count - 1));
    shared = common < 0 ? first : Arrays.copyOf(first, common);
    for (int i = 0; i < count; i++) {
      set(i, keys.key(i));
    }
  }

  public long bytes() {
    return (long) words.length * Long.BYTES;
  }

  /** Eight bytes from a place on, with zeros for those that are not there; ordered as the bytes are. */
  public static long word(byte[] bytes, int from, int end) {
    long word = 0;
    if (end - from >= Long.BYTES) {
      word = (long) WORDS.get(bytes, from);
    } else {
      for (int i = 0; i < Long.BYTES; i++) {
        word = word << Byte.SIZE | (from + i < end ? bytes[from + i] & 0xff : 0);
      }
    }
    return word ^ Long.MIN_VALUE;
  }
}
