package io.pika.node.storage.entry;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.BlockRef;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The key blocks of a version 4 chunk, as its index entry lists them. A chunk of an earlier version has one section and an empty list.
 *
 * <pre>
 * list:    | count u16 | prefixLength u8 | prefix | count fixed parts | the separators of all sections but the first |
 * fixed:   | offset in the chunk u32 | length u32 | checksum u32 | entries up to its end u16 | separatorLength u8 |
 * </pre>
 *
 * The prefix and a separator together are greater than the keys of the sections before, and not greater than the first key of their own.
 */
public final class Sections {
  /** Keys with a longer common prefix stay in one section. */
  public static final int MAX_SEPARATOR_BYTES = 128;

  private static final int HEADER_BYTES = Character.BYTES + 1;
  private static final int FIXED_BYTES = Section.VALUE_BLOCK_BYTES + Character.BYTES + 1;

  private final ByteBuffer list;
  private final int fixedAt;

  /** A finished key block. The separator is empty for the first. */
  public record Written(BlockRef block, int entriesToEnd, ByteBuffer separator) {}

  public Sections(byte[] encoded) {
    list = ByteBuffer.wrap(encoded);
    fixedAt = HEADER_BYTES + Byte.toUnsignedInt(encoded[Character.BYTES]);
  }

  public static ByteString encode(List<Written> sections, long chunkOffset) {
    ByteBuffer last = sections.getLast().separator();
    int differsAt = sections.get(Math.min(1, sections.size() - 1)).separator().mismatch(last);
    int prefixBytes = differsAt < 0 ? last.limit() : differsAt;
    ByteBuffer out = ByteBuffer
        .allocate(HEADER_BYTES + sections.size() * (FIXED_BYTES + MAX_SEPARATOR_BYTES));
    out.putChar((char) sections.size()).put((byte) prefixBytes).put(last.slice(0, prefixBytes));
    for (Written section : sections) {
      putBlock(section.block(), chunkOffset, out).putChar((char) section.entriesToEnd())
          .put((byte) Math.max(0, section.separator().limit() - prefixBytes));
    }
    sections.stream().skip(1)
        .forEach(section -> out.put(section.separator().duplicate().position(prefixBytes)));
    return ByteString.copyFrom(out.flip());
  }

  public static ByteBuffer putBlock(BlockRef block, long chunkOffset, ByteBuffer out) {
    return out.putInt((int) (block.getOffset() - chunkOffset)).putInt(block.getLength())
        .putInt(block.getChecksum());
  }

  public static BlockRef blockAt(ByteBuffer bytes, int at, BlockRef chunk) {
    return BlockRef.newBuilder().setObject(chunk.getObject()).setOffset(chunk.getOffset() + bytes.getInt(at))
        .setLength(bytes.getInt(at + Integer.BYTES)).setChecksum(bytes.getInt(at + 2 * Integer.BYTES))
        .build();
  }

  public int count() {
    return list.getChar(0);
  }

  public BlockRef keyBlock(int section, BlockRef chunk) {
    return blockAt(list, fixedAt + section * FIXED_BYTES, chunk);
  }

  /** The number of entries before a section, which may be the one after the last. */
  public int entriesBefore(int section) {
    return section == 0 ? 0 : list.getChar(fixedAt + (section - 1) * FIXED_BYTES + Section.VALUE_BLOCK_BYTES);
  }

  public int ofEntry(int index) {
    int section = 0;
    while (entriesBefore(section + 1) <= index) {
      section++;
    }
    return section;
  }

  /** The only section that can have a key of the chunk's slot. */
  public int ofKey(ByteBuffer key) {
    int prefixBytes = fixedAt - HEADER_BYTES;
    int order = Keys.compareStart(key, list.slice(HEADER_BYTES, prefixBytes));
    if (order != 0) {
      return order < 0 ? 0 : count() - 1;
    }
    ByteBuffer rest = key.slice(prefixBytes, key.limit() - prefixBytes);
    int at = fixedAt + count() * FIXED_BYTES;
    for (int section = 1; section < count(); section++) {
      int length = Byte.toUnsignedInt(list.get(fixedAt + (section + 1) * FIXED_BYTES - 1));
      if (Keys.compare(rest, list.slice(at, length)) < 0) {
        return section - 1;
      }
      at += length;
    }
    return count() - 1;
  }
}
