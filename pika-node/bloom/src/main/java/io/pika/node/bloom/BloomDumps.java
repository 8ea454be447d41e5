package io.pika.node.bloom;

import io.pika.node.bloom.BloomHeader.SubFilter;
import io.pika.node.store.api.KeySpace;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.rdb.ModuleValue;
import io.pika.proxy.rdb.RdbType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Copies Bloom filters in the forms of Redis: whole for DUMP and RDB files, or in the chunks of BF.SCANDUMP. */
public final class BloomDumps {
  private static final int CHUNK_BYTES = 1 << 20;
  private static final int HEADER_ITEMS = 4;
  private static final int ITEMS_PER_SUB_FILTER = 8;

  private BloomDumps() {}

  public static ModuleValue dump(KeySpace keys, byte[] key) {
    BloomFilter filter = BloomFilter.require(keys, key);
    BloomHeader header = filter.header();
    List<Object> items = new ArrayList<>(
        List.of(header.items(), (long) header.chain().size(), (long) header.options(),
            (long) header.expansion()));
    int offset = 0;
    for (SubFilter each : header.chain()) {
      Collections.addAll(items, each.capacity(), each.error(), (long) each.hashes(), each.bitsPerItem(),
          each.bits(), 0L,
          filter.read(offset, (int) each.bytes()), each.items());
      offset += (int) each.bytes();
    }
    return new ModuleValue(RdbType.BLOOM, items);
  }

  public static void restore(KeySpace keys, byte[] key, ModuleValue value) {
    List<SubFilter> chain = new ArrayList<>();
    List<byte[]> contents = new ArrayList<>();
    for (int at = HEADER_ITEMS; chain.size() < value.item(1, Long.class); at += ITEMS_PER_SUB_FILTER) {
      contents.add(value.item(at + 6, byte[].class));
      chain.add(new SubFilter(contents.getLast().length, value.item(at + 7, Long.class),
          value.item(at + 1, Double.class),
          value.item(at + 3, Double.class), value.item(at + 2, Long.class).intValue(),
          value.item(at, Long.class)));
      if (value.item(at + 4, Long.class) != chain.getLast().bits() || value.item(at + 5, Long.class) != 0) {
        throw BloomHeader.invalid();
      }
    }
    BloomFilter filter = BloomFilter.create(keys, key,
        new BloomHeader(value.item(2, Long.class).intValue(), value.item(3, Long.class).intValue(), chain));
    int offset = 0;
    for (byte[] bytes : contents) {
      filter.write(offset, bytes);
      offset += bytes.length;
    }
    filter.save();
  }

  /** The cursor is one more than the bytes returned so far. A chunk stays within a sub-filter. */
  static Reply scan(Args args, KeySpace keys) {
    BloomFilter filter = BloomFilter.require(keys, args.takeBytes());
    long cursor = args.takeLong(0, Long.MAX_VALUE, Reply.NOT_AN_INTEGER);
    if (cursor == 0) {
      return Reply.array(Reply.ONE, Reply.bulk(filter.header().encode()));
    }
    long end = 0;
    for (SubFilter each : filter.header().chain()) {
      end += each.bytes();
      if (cursor <= end) {
        int length = (int) Math.min(CHUNK_BYTES, end - cursor + 1);
        return Reply.array(Reply.of(cursor + length), Reply.bulk(filter.read((int) cursor - 1, length)));
      }
    }
    return Reply.array(Reply.ZERO, Reply.EMPTY);
  }

  static Reply load(Args args, KeySpace keys) {
    byte[] key = args.takeBytes();
    long cursor = args.takeLong(1, Long.MAX_VALUE, Reply.NOT_AN_INTEGER);
    byte[] chunk = args.takeBytes();
    if (cursor == 1 && BloomFilter.open(keys, key) == null) {
      BloomFilter.create(keys, key, BloomHeader.decode(ByteBuffer.wrap(chunk))).save();
      return Reply.OK;
    }
    BloomFilter filter = BloomFilter.require(keys, key);
    if (cursor <= chunk.length || cursor - 1 > filter.header().bytes()) {
      throw new RefusalException("ERR invalid offset - no link found");
    }
    filter.write((int) cursor - 1 - chunk.length, chunk);
    filter.save();
    return Reply.OK;
  }
}
