package io.pika.node.storage.cache;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A file of the disk cache, to which extents of objects are appended. A start reads only its header and entries.
 *
 * <pre>
 * file:   | header | entry * slots | the bytes of the extents |
 * header: | "PKDC" | version u32 | store u64 | table i32 | slots u32 | CRC32C u32 |
 * entry:  | object u64 | offset u32 | length u32 | position u32 | CRC32C u32 |
 * </pre>
 *
 * An entry follows its bytes, so a killed process leaves no entry without them. Nothing is synced: after a power loss, the checksums of
 * the blocks tell which bytes are lost.
 *
 * @param store the {@link #hash} of the store's identity
 * @param table that the bytes are counted for
 */
record CacheFile(String name, long store, int table, int slots) {
  private static final int MAGIC = 0x504b4443;
  private static final int VERSION = 1;
  private static final int HEADER_BYTES = 28;
  private static final int ENTRY_BYTES = 24;
  static final int MAX_SLOTS = 4096;
  /** The channel copies each write into a direct buffer that its thread keeps. */
  private static final int MAX_WRITE_BYTES = 256 << 10;

  /**
   * A range of an object.
   *
   * @param object the {@link #hash} of its name
   * @param position of the range's first byte in the file
   */
  record Extent(long object, int offset, int length, int position) {
    int end() {
      return offset + length;
    }
  }

  /** What a start finds in a file. */
  record Contents(CacheFile file, int fileBytes, List<Extent> extents) {}

  /** FNV-1a. Two names with the same hash only cost downloads, because a block must match the checksum in its reference. */
  static long hash(String name) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash ^ name.charAt(i)) * 0x100000001b3L;
    }
    return hash;
  }

  int firstPosition() {
    return positionOf(slots);
  }

  private static int positionOf(int slot) {
    return HEADER_BYTES + slot * ENTRY_BYTES;
  }

  /** Threads may fill different slots at once, in any order. */
  void write(Path directory, int slot, Extent extent, ByteBuffer content) throws IOException {
    try (FileChannel out = FileChannel.open(directory.resolve(name), StandardOpenOption.CREATE,
        StandardOpenOption.WRITE)) {
      if (slot == 0) {
        write(out, 0, sealed(ByteBuffer.allocate(HEADER_BYTES).putInt(MAGIC).putInt(VERSION).putLong(store)
            .putInt(table).putInt(slots)));
      }
      write(out, extent.position(), content);
      write(out, positionOf(slot), sealed(ByteBuffer.allocate(ENTRY_BYTES).putLong(extent.object())
          .putInt(extent.offset()).putInt(extent.length()).putInt(extent.position())));
    }
  }

  private static void write(FileChannel out, long position, ByteBuffer bytes) throws IOException {
    for (int at = 0; at < bytes.limit();) {
      at += out.write(bytes.slice(at, Math.min(bytes.limit() - at, MAX_WRITE_BYTES)), position + at);
    }
  }

  /** Empty if the file has another format or a damaged header. Entries that are damaged or lack their bytes are left out. */
  static Optional<Contents> read(Path directory, String name) throws IOException {
    // An interrupt would fail a channel's read, and the file would count as damaged.
    try (RandomAccessFile in = new RandomAccessFile(directory.resolve(name).toFile(), "r")) {
      long fileBytes = in.length();
      ByteBuffer header = read(in, HEADER_BYTES);
      if (!isIntact(header) || header.getInt() != MAGIC || header.getInt() != VERSION) {
        return Optional.empty();
      }
      CacheFile file = new CacheFile(name, header.getLong(), header.getInt(), header.getInt());
      if (file.slots() < 1 || file.slots() > MAX_SLOTS || fileBytes > Integer.MAX_VALUE) {
        return Optional.empty();
      }
      ByteBuffer entries = read(in, file.slots() * ENTRY_BYTES);
      List<Extent> extents = new ArrayList<>();
      for (int slot = 0; slot < file.slots(); slot++) {
        ByteBuffer entry = entries.slice(slot * ENTRY_BYTES, ENTRY_BYTES);
        Extent extent = new Extent(entry.getLong(), entry.getInt(), entry.getInt(), entry.getInt());
        if (isIntact(entry) && (long) extent.position() + extent.length() <= fileBytes) {
          extents.add(extent);
        }
      }
      return Optional.of(new Contents(file, (int) fileBytes, extents));
    }
  }

  private static ByteBuffer read(RandomAccessFile in, int length) throws IOException {
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static ByteBuffer sealed(ByteBuffer fields) {
    return fields.putInt(checksum(fields)).flip();
  }

  private static boolean isIntact(ByteBuffer fields) {
    return fields.getInt(fields.limit() - Integer.BYTES) == checksum(fields);
  }

  private static int checksum(ByteBuffer fields) {
    CRC32C crc = new CRC32C();
    crc.update(fields.slice(0, fields.limit() - Integer.BYTES));
    return (int) crc.getValue();
  }
}
