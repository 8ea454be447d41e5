package io.pika.node.bloom;

import io.pika.node.bloom.BloomHeader.SubFilter;
import io.pika.node.hash.MurmurHash64;
import io.pika.node.store.api.CacheMissException;
import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.store.api.Entry;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The Bloom filter that one command has opened. The bits of all sub-filters form one byte string, stored in pages. An item logs only
 * the pages that it changes, and pages of zeros are not stored.
 *
 * <pre>
 * head: | format u8 = 1 | BloomHeader |    its size is in bytes
 * page: | number u32 | -> 256 bytes
 * </pre>
 */
final class BloomFilter {
  private static final byte FORMAT = 1;
  private static final int PAGE_BYTES = 256;
  private static final byte[] ZEROS = new byte[PAGE_BYTES];
  private static final long SEED = 0xc6a4a7935bd1e995L;

  private final KeySpace keys;
  private final byte[] key;
  private final long id;
  private final long expireAtMs;
  private final Elements pages;
  private final Map<Integer, byte[]> changed = new TreeMap<>();
  private BloomHeader header;

  private BloomFilter(KeySpace keys, byte[] key, long id, long expireAtMs, BloomHeader header) {
    this.keys = keys;
    this.key = key;
    this.id = id;
    this.expireAtMs = expireAtMs;
    this.pages = keys.elements(id);
    this.header = header;
  }

  /** Null if there is no such key. A key of another type is refused. */
  static @Nullable BloomFilter open(KeySpace keys, byte[] key) {
    Entry entry = keys.find(key);
    if (entry == null) {
      return null;
    }
    if (entry.type() != Entry.BLOOM) {
      throw new RefusalException(Reply.WRONG_TYPE);
    }
    ByteBuffer own = ByteBuffer.wrap(entry.head().own());
    if (own.get() != FORMAT) {
      throw new IllegalStateException(
          "Bloom filter format " + own.get(0) + " needs a newer version of the node");
    }
    return new BloomFilter(keys, key, entry.head().id(), entry.expireAtMs(), BloomHeader.decode(own));
  }

  static BloomFilter require(KeySpace keys, byte[] key) {
    BloomFilter filter = open(keys, key);
    if (filter == null) {
      throw new RefusalException("ERR not found");
    }
    return filter;
  }

  /** An empty filter, which replaces whatever the key has when it is saved. */
  static BloomFilter create(KeySpace keys, byte[] key, BloomHeader header) {
    return new BloomFilter(keys, key, keys.newCollection(), 0, header);
  }

  BloomHeader header() {
    return header;
  }

  boolean contains(byte[] item) {
    long offset = 0;
    for (SubFilter filter : header.chain()) {
      if (Arrays.stream(positions(item, filter, offset)).allMatch(this::isSet)) {
        return true;
      }
      offset += filter.bits();
    }
    return false;
  }

  /** After a cache miss, asks for all pages of the items, so that they are fetched together. */
  void prefetch(List<byte[]> items) {
    if (keys.retry() == null) {
      return;
    }
    BitSet numbers = new BitSet();
    long offset = 0;
    for (SubFilter filter : header.chain()) {
      for (byte[] item : items) {
        Arrays.stream(positions(item, filter, offset)).forEach(bit -> numbers.set(pageOf(bit)));
      }
      offset += filter.bits();
    }
    CacheMissException.forEach(numbers.stream().boxed().toList(), number -> pages.has(name(number)));
  }

  /** Adds an item that it does not contain. Returns true, or the error if the filter is full. */
  Reply add(byte[] item) {
    try {
      header = header.withItem();
    } catch (RefusalException full) {
      return full.reply();
    }
    SubFilter last = header.chain().getLast();
    for (long bit : positions(item, last, header.bytes() * Byte.SIZE - last.bits())) {
      if (!isSet(bit)) {
        writablePage(pageOf(bit))[(int) (bit / Byte.SIZE % PAGE_BYTES)] |= (byte) (1 << (bit % Byte.SIZE));
      }
    }
    return Reply.TRUE;
  }

  private long[] positions(byte[] item, SubFilter filter, long offset) {
    keys.work(1 + item.length / 1024);
    long first = MurmurHash64.of(item, SEED);
    long step = MurmurHash64.of(item, first);
    long[] bits = new long[filter.hashes()];
    Arrays.setAll(bits, i -> offset + Long.remainderUnsigned(first + i * step, filter.bits()));
    return bits;
  }

  private static int pageOf(long bit) {
    return (int) (bit / Byte.SIZE / PAGE_BYTES);
  }

  private boolean isSet(long bit) {
    return (page(pageOf(bit))[(int) (bit / Byte.SIZE % PAGE_BYTES)] & (1 << (bit % Byte.SIZE))) != 0;
  }

  private byte[] page(int number) {
    byte[] page = changed.get(number);
    return page == null ? Objects.requireNonNullElse(pages.get(name(number)), ZEROS) : page;
  }

  private byte[] writablePage(int number) {
    return changed.computeIfAbsent(number, _ -> page(number).clone());
  }

  private static byte[] name(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  /** Reads saved bytes. */
  byte[] read(int from, int length) {
    keys.work(length / PAGE_BYTES);
    byte[] bytes = new byte[length];
    try (ElementWalk walk = pages.walk(name(from / PAGE_BYTES),
        name(Math.ceilDiv(from + length, PAGE_BYTES)))) {
      while (walk.next()) {
        copyOverlap(walk.value(), ByteBuffer.wrap(walk.name()).getInt() * PAGE_BYTES, bytes, from);
      }
    }
    return bytes;
  }

  void write(int from, byte[] bytes) {
    CacheMissException.forEach(
        IntStream.range(from / PAGE_BYTES, Math.ceilDiv(from + bytes.length, PAGE_BYTES)).boxed().toList(),
        number -> {
          byte[] before = page(number);
          byte[] after = before.clone();
          copyOverlap(bytes, from, after, number * PAGE_BYTES);
          if (!Arrays.equals(before, after)) {
            changed.put(number, after);
          }
        });
  }

  private static void copyOverlap(byte[] source, int sourceAt, byte[] target, int targetAt) {
    int from = Math.max(sourceAt, targetAt);
    int to = Math.min(sourceAt + source.length, targetAt + target.length);
    System.arraycopy(source, from - sourceAt, target, from - targetAt, to - from);
  }

  void save() {
    changed.forEach((number, page) -> pages.put(name(number), page));
    byte[] encoded = header.encode();
    byte[] own = ByteBuffer.allocate(1 + encoded.length).put(FORMAT).put(encoded).array();
    keys.put(key, Entry.collection(Entry.BLOOM, new CollectionHead(id, header.bytes(), own), expireAtMs));
  }
}
