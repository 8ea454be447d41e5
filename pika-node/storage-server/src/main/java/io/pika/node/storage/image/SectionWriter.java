package io.pika.node.storage.image;

import static java.util.Objects.requireNonNull;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.Section;
import io.pika.node.storage.entry.Sections;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes a version 4 chunk: for each {@link Section}, its value blocks and then its key block. */
final class SectionWriter implements ChunkContent {
  /**
   * A longer rest of a value has a block of its own, which is part of the format. With two key blocks, as after a filter's false positive, a
   * lookup stays below 16 KB.
   */
  static final int VALUE_BLOCK_BYTES = 7 << 10;
  private static final int KEY_BLOCK_BYTES = 4 << 10;

  private final BlockStore blocks;
  private final PackWriter packs;
  private final List<Sections.Written> finished = new ArrayList<>();
  private final List<BlockRef> valueBlocks = new ArrayList<>();
  private final ByteBuffer values = ByteBuffer.allocate(VALUE_BLOCK_BYTES);
  /** The start of the last key: enough to find a separator. */
  private final ByteBuffer lastKey = ByteBuffer.allocate(Sections.MAX_SEPARATOR_BYTES);
  private Spool entries;
  private ByteBuffer separator = Entry.NO_VALUE;
  private int count;
  private @Nullable BlockRef first;

  SectionWriter(BlockStore blocks, PackWriter packs) {
    this.blocks = blocks;
    this.packs = packs;
    entries = blocks.newSpool();
  }

  @Override
  public void add(Entry entry) throws StorageException {
    ByteBuffer key = entry.key().key();
    ByteBuffer keyStart = key.slice(0, Math.min(key.limit(), Sections.MAX_SEPARATOR_BYTES));
    int differsAt = entries.size() < KEY_BLOCK_BYTES ? -1 : keyStart.mismatch(lastKey);
    if (differsAt >= 0) {
      endSection();
      separator = ByteBuffer.wrap(Keys.copy(keyStart.slice(0, differsAt + 1)));
    }
    lastKey.clear().put(keyStart).flip();
    count++;
    if (entries.size() == 0) {
      entries.expect(KEY_BLOCK_BYTES + 2 * Section.MAX_INLINE_BYTES);
    }
    Section.encodeStart(entry, entries);
    if (entry.valueLength() <= Section.MAX_INLINE_BYTES) {
      entries.write(entry.value());
    } else {
      addLongValue(entry.value());
    }
  }

  private void addLongValue(ByteBuffer value) throws StorageException {
    ByteBuffer rest = value.slice(Section.HEAD_BYTES, value.limit() - Section.HEAD_BYTES);
    if (rest.limit() > values.remaining()) {
      endValueBlock();
    }
    entries.write(value.slice(0, Section.HEAD_BYTES));
    entries.writeInt(valueBlocks.size() << Character.SIZE | values.position());
    if (rest.limit() > VALUE_BLOCK_BYTES) {
      valueBlocks.add(write(Block.VALUES, rest));
    } else {
      values.put(rest);
    }
  }

  private void endValueBlock() throws StorageException {
    if (values.position() > 0) {
      valueBlocks.add(write(Block.VALUES, values.flip()));
      values.clear();
    }
  }

  private void endSection() throws StorageException {
    endValueBlock();
    ByteBuffer header = ByteBuffer.allocate(Character.BYTES + valueBlocks.size() * Section.VALUE_BLOCK_BYTES)
        .putChar((char) valueBlocks.size());
    valueBlocks.forEach(block -> Sections.putBlock(block, requireNonNull(first).getOffset(), header));
    try (Spool content = blocks.newSpool()) {
      content.expect((long) header.capacity() + entries.size());
      content.write(header.flip());
      content.write(entries.content());
      finished.add(new Sections.Written(write(Block.KEYS, content.content()), count, separator));
    }
    valueBlocks.clear();
    entries.close();
    entries = blocks.newSpool();
  }

  private BlockRef write(Block type, ByteBuffer raw) throws StorageException {
    if (first != null) {
      return packs.append(type, raw);
    }
    first = packs.write(type, raw);
    return first;
  }

  @Override
  public void finish(ChunkRef.Builder chunk) throws StorageException {
    endSection();
    BlockRef start = requireNonNull(first);
    BlockRef last = finished.getLast().block();
    chunk.setSections(Sections.encode(finished, start.getOffset()))
        .setBlock(start.toBuilder().clearChecksum()
            .setLength((int) (last.getOffset() + last.getLength() - start.getOffset())));
  }

  @Override
  public void close() {
    entries.close();
  }
}
