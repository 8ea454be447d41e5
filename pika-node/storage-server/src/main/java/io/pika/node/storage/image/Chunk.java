package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.WouldBlockException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.cache.BlockReader;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.Section;
import io.pika.node.storage.entry.Sections;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a chunk. It reads each of its blocks when that is first needed, so a lookup decodes one key block and at most one value
 * block. Buffers are valid until it is closed. One thread.
 */
final class Chunk implements AutoCloseable {
  static final int TARGET_BYTES = 64 << 10;
  static final int MAX_HEAP_BYTES = 256 << 10;

  private static final int MAX_READY_VALUE_BYTES = 128 << 10;

  private interface Parser {
    Section parse(ByteBuffer raw) throws StorageException;
  }

  private final BlockStore blocks;
  private final BlockReader reader;
  private final IndexEntry indexed;
  private final BlockReader.@Nullable Range range;
  private final Access access;
  /** Null before version 4. */
  private final @Nullable Sections sections;
  private final @Nullable Section[] decoded;
  private final List<Spool> spools = new ArrayList<>(0);
  /** The value block that was read last. */
  private long valuesOffset = -1;
  private ByteBuffer values = Entry.NO_VALUE;

  /** A block that is not cached is downloaded with the whole range, or alone if that is null. */
  Chunk(BlockStore blocks, BlockReader reader, IndexEntry indexed, BlockReader.@Nullable Range range,
      Access access) {
    this.blocks = blocks;
    this.reader = reader;
    this.indexed = indexed;
    this.range = range;
    this.access = access;
    sections = indexed.hasSections() ? new Sections(indexed.sections()) : null;
    decoded = new Section[sections == null ? 1 : sections.count()];
  }

  int size() throws StorageException {
    return sections == null ? section(0).size() : sections.entriesBefore(decoded.length);
  }

  /** A long value may be cut. */
  Entry entry(int index) throws StorageException {
    int section = sectionOf(index);
    return section(section).entry(index - entriesBefore(section));
  }

  Entry wholeEntry(int index) throws StorageException {
    Entry head = entry(index);
    if (!head.isCut()) {
      return head;
    }
    if (blocks.mode() != ReadMode.BLOCKING && head.valueLength() > MAX_READY_VALUE_BYTES) {
      throw new WouldBlockException();
    }
    int number = sectionOf(index);
    Section.Rest rest = section(number).rest(index - entriesBefore(number));
    BlockRef block = section(number).valueBlock(rest.block(), indexed.block());
    ByteBuffer value = head.valueLength() - Section.HEAD_BYTES > SectionWriter.VALUE_BLOCK_BYTES
        ? readAlone(head, block)
        : readShared(head, block, rest.offset());
    return new Entry(head.key(), head.kind(), value, head.deletedBefore(), head.deletedAfter());
  }

  private ByteBuffer readAlone(Entry head, BlockRef block) throws StorageException {
    Spool value = newSpool(head.valueLength());
    value.write(head.value());
    read(Block.VALUES, block, value);
    if (value.size() != head.valueLength()) {
      throw Section.invalid(block);
    }
    return value.content();
  }

  private ByteBuffer readShared(Entry head, BlockRef block, int offset) throws StorageException {
    if (valuesOffset != block.getOffset()) {
      values = readRaw(Block.VALUES, block);
      valuesOffset = block.getOffset();
    }
    int restBytes = head.valueLength() - Section.HEAD_BYTES;
    if (offset + restBytes > values.limit()) {
      throw Section.invalid(block);
    }
    return ByteBuffer.allocate(head.valueLength()).put(0, head.value(), 0, Section.HEAD_BYTES)
        .put(Section.HEAD_BYTES, values, offset, restBytes);
  }

  /** The entry that has the raw byte at an offset. Its value may be cut. */
  Entry entryAtByte(int offset) throws StorageException {
    long end = 0;
    for (int index = 0;; index++) {
      Entry entry = entry(index);
      end += entry.rawBytes();
      if (end > offset || index == size() - 1) {
        return entry;
      }
    }
  }

  /** The number of entries that a scan passes before it reaches a key. */
  int stepsTo(SlotKey target, Scan scan) throws StorageException {
    int section = 0;
    if (sections != null && target.slot() >= indexed.firstSlot()) {
      section = target.slot() == indexed.firstSlot() ? sections.ofKey(target.key()) : decoded.length - 1;
    }
    int before = entriesBefore(section) + section(section).countBefore(target, !scan.isForward());
    return scan.isForward() ? before : size() - before;
  }

  private int sectionOf(int index) {
    return sections == null ? 0 : sections.ofEntry(index);
  }

  private int entriesBefore(int section) {
    return sections == null ? 0 : sections.entriesBefore(section);
  }

  private Section section(int number) throws StorageException {
    Section section = decoded[number];
    if (section == null) {
      section = sections == null
          ? readCached(Block.CHUNK, indexed.block(),
              raw -> Section.ofChunk(indexed.firstSlot(), indexed.block(), indexed.rawBytes(), raw))
          : keyBlock(sections, number);
      decoded[number] = section;
    }
    return section;
  }

  /** It is kept in memory only if searches need it in place of the index. Otherwise the compute node caches the row, and decoding is cheap. */
  private Section keyBlock(Sections list, int number) throws StorageException {
    BlockRef block = list.keyBlock(number, indexed.block());
    Parser parser = raw -> Section.ofKeyBlock(indexed.firstSlot(), block, raw);
    boolean steersSearches = Keys.mayBeCut(indexed.first().key()) || Keys.mayBeCut(indexed.last().key());
    Section section = steersSearches
        ? readCached(Block.KEYS, block, parser)
        : parser.parse(readRaw(Block.KEYS, block));
    if (section.size() != list.entriesBefore(number + 1) - list.entriesBefore(number)) {
      throw Section.invalid(block);
    }
    return section;
  }

  private Section readCached(Block type, BlockRef block, Parser parser) throws StorageException {
    Section cached = access.fillsCache() ? blocks.chunks().find(block, Section.class) : null;
    if (cached != null) {
      blocks.countHit();
      return cached;
    }
    if (type == Block.CHUNK && blocks.mode() != ReadMode.BLOCKING
        && (blocks.mode() == ReadMode.IMMEDIATE || indexed.rawBytes() > MAX_HEAP_BYTES)) {
      throw new WouldBlockException();
    }
    if (blocks.mode() == ReadMode.BLOCKING && access.isHot() && indexed.rawBytes() <= MAX_HEAP_BYTES) {
      return blocks.chunks().load(block, Section.class,
          () -> parser.parse(ByteBuffer.wrap(Keys.copy(readRaw(type, block)))));
    }
    return parser.parse(readRaw(type, block));
  }

  private ByteBuffer readRaw(Block type, BlockRef block) throws StorageException {
    Spool raw = newSpool(type == Block.CHUNK ? indexed.rawBytes() : 0);
    read(type, block, raw);
    return raw.content();
  }

  private void read(Block type, BlockRef block, Spool out) throws StorageException {
    reader.read(type, block,
        range != null && range.to() - range.from() <= BlockReader.MAX_GET_BYTES
            ? range
            : BlockReader.Range.of(block),
        access, out);
  }

  private Spool newSpool(long expectedBytes) {
    Spool spool = blocks.newSpool();
    spools.add(spool);
    spool.expect(expectedBytes);
    return spool;
  }

  @Override
  public void close() {
    spools.forEach(Spool::close);
  }
}
