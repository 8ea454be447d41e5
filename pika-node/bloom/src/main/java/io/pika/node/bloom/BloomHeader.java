package io.pika.node.bloom;

import io.pika.proxy.protocol.RefusalException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The shape of a scalable Bloom filter: a chain of sub-filters, of which the last takes new items. Its bytes are the first chunk of
 * Redis's BF.SCANDUMP, in little-endian order.
 *
 * <pre>
 * | items u64 | sub-filters u32 | options u32 | expansion u32 | sub-filter... |
 * sub-filter: | bytes u64 | bits u64 | items u64 | error f64 | bits per item f64 | hashes u32 | capacity u64 | 0 u8 |
 * </pre>
 */
record BloomHeader(int options, int expansion, List<SubFilter> chain) {
  static final int MAX_EXPANSION = 32_768;
  static final long MAX_CAPACITY = 1 << 30;

  /** A whole filter fits in a payload of DUMP. */
  private static final int MAX_BYTES = 60 << 20;
  private static final int MAX_SUB_FILTERS = 64;
  private static final int MAX_HASHES = 256;
  private static final int FIXED_BYTES = 20;
  private static final int SUB_FILTER_BYTES = 53;
  /** Sizes are not rounded to powers of two, and hashes have 64 bits. */
  private static final int USUAL_OPTIONS = 5;
  private static final int NON_SCALING = 8;
  private static final double LN_2 = StrictMath.log(2);
  /** With the digits that give the same sizes as in Redis. */
  private static final double LN_2_SQUARED = 0.480453013918201;

  record SubFilter(long bytes, long items, double error, double bitsPerItem, int hashes, long capacity) {
    static SubFilter sized(long capacity, double error) {
      double bitsPerItem = -StrictMath.log(error) / LN_2_SQUARED;
      long words = Math.ceilDiv(Math.max(1, (long) (capacity * bitsPerItem)), Long.SIZE);
      return new SubFilter(words * Long.BYTES, 0, error, bitsPerItem, (int) Math.ceil(LN_2 * bitsPerItem),
          capacity);
    }

    long bits() {
      return bytes * Byte.SIZE;
    }

    private boolean isValid() {
      return bytes > 0 && items >= 0 && items <= capacity && capacity > 0 && capacity <= MAX_CAPACITY
          && error > 0
          && error < 1 && hashes > 0 && hashes <= MAX_HASHES;
    }
  }

  BloomHeader {
    if (chain.size() > MAX_SUB_FILTERS || chain.stream().mapToDouble(SubFilter::bytes).sum() > MAX_BYTES) {
      throw new RefusalException(
          "ERR a Bloom filter has at most " + MAX_BYTES + " bytes and " + MAX_SUB_FILTERS + " sub-filters");
    }
    if (chain.isEmpty() || !chain.stream().allMatch(SubFilter::isValid)
        || (options & ~NON_SCALING) != USUAL_OPTIONS
        || expansion < (options == USUAL_OPTIONS ? 1 : 0) || expansion > MAX_EXPANSION) {
      throw invalid();
    }
  }

  static RefusalException invalid() {
    return new RefusalException("ERR invalid or unsupported Bloom filter parameters");
  }

  /** An expansion of 0 makes a filter that does not scale. Otherwise the error rates halve, so that their sum is the given one. */
  static BloomHeader create(long capacity, double error, int expansion) {
    return expansion == 0
        ? new BloomHeader(USUAL_OPTIONS | NON_SCALING, 2, List.of(SubFilter.sized(capacity, error)))
        : new BloomHeader(USUAL_OPTIONS, expansion, List.of(SubFilter.sized(capacity, error / 2)));
  }

  boolean scales() {
    return options == USUAL_OPTIONS;
  }

  long items() {
    return chain.stream().mapToLong(SubFilter::items).sum();
  }

  long bytes() {
    return chain.stream().mapToLong(SubFilter::bytes).sum();
  }

  /** Counts one more item, in a new sub-filter if the last is full. */
  BloomHeader withItem() {
    List<SubFilter> next = new ArrayList<>(chain);
    SubFilter last = chain.getLast();
    if (last.items < last.capacity) {
      next.removeLast();
    } else if (scales()) {
      last = SubFilter.sized(last.capacity * expansion, last.error / 2);
    } else {
      throw new RefusalException("ERR non scaling filter is full");
    }
    next.add(
        new SubFilter(last.bytes, last.items + 1, last.error, last.bitsPerItem, last.hashes, last.capacity));
    return new BloomHeader(options, expansion, next);
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + SUB_FILTER_BYTES * chain.size())
        .order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(items()).putInt(chain.size()).putInt(options).putInt(expansion);
    for (SubFilter each : chain) {
      out.putLong(each.bytes).putLong(each.bits()).putLong(each.items).putDouble(each.error)
          .putDouble(each.bitsPerItem)
          .putInt(each.hashes).putLong(each.capacity).put((byte) 0);
    }
    return out.array();
  }

  static BloomHeader decode(ByteBuffer bytes) {
    ByteBuffer in = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    if (in.remaining() < FIXED_BYTES || in.getInt(Long.BYTES) > MAX_SUB_FILTERS
        || in.remaining() != FIXED_BYTES + (long) SUB_FILTER_BYTES * in.getInt(Long.BYTES)) {
      throw invalid();
    }
    int options = in.position(Long.BYTES + Integer.BYTES).getInt();
    int expansion = in.getInt();
    List<SubFilter> chain = new ArrayList<>();
    while (in.hasRemaining()) {
      long size = in.getLong();
      long bits = in.getLong();
      chain.add(new SubFilter(size, in.getLong(), in.getDouble(), in.getDouble(), in.getInt(), in.getLong()));
      if (in.get() != 0 || bits != chain.getLast().bits()) {
        throw invalid();
      }
    }
    return new BloomHeader(options, expansion, chain);
  }
}
