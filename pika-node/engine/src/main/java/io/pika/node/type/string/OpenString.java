package io.pika.node.type.string;

import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.node.type.Refusals;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A string of which one command reads or writes parts. Nothing is written before {@link #save}. A long one is then cut into pages, so that
 * the next change costs a page and not the string; see docs/internals/engine.md.
 *
 * <pre>
 * head:    size is the length in bytes
 * element: | number of the page u32 | -> its bytes, or the first of them; what is missing is zero
 * </pre>
 */
public final class OpenString {
  /** On disks: it never changes. */
  static final int PAGE_BYTES = 1 << 10;
  /** Up to here it costs little to write all again, and GET finds the value with its key. */
  static final int WHOLE_BYTES_MAX = 4 << 10;
  /** More is not cut by one command: as pages it could be more than a command may change, while one value may have any length. */
  private static final int CUT_BYTES_MAX = 32 << 20;
  private static final byte[] EMPTY = {};
  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  private final KeySpace keys;
  private final byte[] key;
  private final Entry entry;
  private final int storedLength;
  /** By number; they are this object's until they are saved. */
  private final NavigableMap<Integer, byte[]> written = new TreeMap<>();
  private int length;

  private OpenString(KeySpace keys, byte[] key, Entry entry) {
    this.keys = keys;
    this.key = key;
    this.entry = entry;
    this.storedLength = entry.type() == Entry.STRING ? entry.value().length : (int) entry.head().size();
    this.length = storedLength;
  }

  /** Null: there is no such key. A key of another type is refused. */
  public static @Nullable OpenString find(KeySpace keys, byte[] key) {
    Entry entry = keys.find(key);
    if (entry != null && entry.shownType() != Entry.STRING) {
      throw Refusals.WRONG_TYPE;
    }
    return entry == null ? null : new OpenString(keys, key, entry);
  }

  /** An empty one where there is no such key. */
  static OpenString findOrMake(KeySpace keys, byte[] key) {
    OpenString found = find(keys, key);
    return found == null ? new OpenString(keys, key, Entry.string(EMPTY, 0)) : found;
  }

  /** All bytes of a string, with or without pages; not to be changed. */
  public static byte[] valueOf(KeySpace keys, Entry string) {
    if (string.type() == Entry.STRING) {
      return string.value();
    }
    OpenString open = new OpenString(keys, EMPTY, string);
    return open.read(0, open.length);
  }

  /** The name of the element that has a byte, if the string has pages. */
  static byte[] pageWith(int offset) {
    return name(offset / PAGE_BYTES);
  }

  /** In bytes. */
  public int length() {
    return length;
  }

  /** A copy; zeros behind the end. @param to exclusive */
  byte[] read(int from, int to) {
    byte[] bytes = stored(from, to);
    written.subMap(from / PAGE_BYTES, true, to / PAGE_BYTES, true)
        .forEach((number, page) -> overlay(page, number * PAGE_BYTES, bytes, from));
    return bytes;
  }

  /** Reads the string from start to end, in parts of the given size. */
  public void eachPart(int partBytes, Consumer<byte[]> to) {
    for (int from = 0; from < length; from += partBytes) {
      to.accept(read(from, Math.min(length, from + partBytes)));
    }
  }

  /** Fills it up with zeros, unless it is so long already. */
  void grow(int to) {
    length = Math.max(length, to);
  }

  /** It grows as far as that takes. */
  void write(int offset, byte[] part) {
    int end = offset + part.length;
    grow(end);
    for (int number = offset / PAGE_BYTES; number < Math.ceilDiv(end, PAGE_BYTES); number++) {
      int start = number * PAGE_BYTES;
      byte[] page = read(start, start + Math.min(PAGE_BYTES, length - start));
      overlay(part, offset, page, start);
      written.put(number, page);
    }
  }

  boolean isChanged() { return length != storedLength || !written.isEmpty(); }

  /** Writes the key, changed or not; it keeps its expiry. Nothing more is done with this object. */
  void save() {
    if (entry.type() == Entry.PAGED_STRING) {
      savePages(entry.head().id());
      if (length != storedLength || written.isEmpty()) {
        saveHead(entry.head().id());
      }
    } else if (length <= WHOLE_BYTES_MAX
        || storedLength + (long) written.size() * PAGE_BYTES > CUT_BYTES_MAX) {
      keys.put(key, Entry.string(read(0, length), entry.expireAtMs()));
    } else {
      cut();
    }
  }

  private void cut() {
    long id = keys.newCollection();
    Elements pages = keys.elements(id);
    byte[] value = entry.value();
    for (int start = 0; start < value.length; start += PAGE_BYTES) {
      int end = Math.min(start + PAGE_BYTES, value.length);
      if (!written.containsKey(start / PAGE_BYTES)
          && !Arrays.equals(value, start, end, ZEROS, 0, end - start)) {
        pages.put(pageWith(start), Arrays.copyOfRange(value, start, end));
      }
    }
    savePages(id);
    saveHead(id);
  }

  private void savePages(long id) {
    Elements pages = keys.elements(id);
    written.forEach((number, page) -> pages.put(name(number), page));
  }

  private void saveHead(long id) {
    keys.put(key,
        Entry.collection(Entry.PAGED_STRING, new CollectionHead(id, length, EMPTY), entry.expireAtMs()));
  }

  /** As it was before this command. */
  private byte[] stored(int from, int to) {
    if (to - from > WHOLE_BYTES_MAX) {
      // Before the memory is taken: pages that are missing cost the store nothing.
      keys.work((to - from) / PAGE_BYTES);
    }
    byte[] bytes = new byte[to - from];
    if (entry.type() == Entry.STRING) {
      overlay(entry.value(), 0, bytes, from);
    } else if (from < Math.min(to, storedLength)) {
      readPages(from / PAGE_BYTES, (Math.min(to, storedLength) - 1) / PAGE_BYTES, bytes, from);
    }
    return bytes;
  }

  private void readPages(int first, int last, byte[] into, int intoStart) {
    Elements pages = keys.elements(entry.head().id());
    if (first == last) {
      byte[] page = pages.get(name(first));
      overlay(page == null ? EMPTY : page, first * PAGE_BYTES, into, intoStart);
      return;
    }
    try (ElementWalk walk = pages.walk(name(first), name(last + 1))) {
      while (walk.next()) {
        overlay(walk.value(), ByteBuffer.wrap(walk.name()).getInt() * PAGE_BYTES, into, intoStart);
      }
    }
  }

  /** Copies what two parts of the string have in common; each begins at an offset of its own. */
  private static void overlay(byte[] source, int sourceStart, byte[] target, int targetStart) {
    int from = Math.max(sourceStart, targetStart);
    int to = Math.min(sourceStart + source.length, targetStart + target.length);
    if (from < to) {
      System.arraycopy(source, from - sourceStart, target, from - targetStart, to - from);
    }
  }

  private static byte[] name(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
