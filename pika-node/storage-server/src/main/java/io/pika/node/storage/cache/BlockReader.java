package io.pika.node.storage.cache;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;

/** Reads and verifies blocks. It keeps its last download, so adjacent blocks share a GET even if nothing is cached. One thread. */
public final class BlockReader {
  public static final int MAX_GET_BYTES = 2 << 20;

  /** The bytes [from, to) of an object that are worth downloading if a block among them is not cached. */
  public record Range(long from, long to) {
    public static Range of(BlockRef block) {
      return new Range(block.getOffset(), block.getOffset() + block.getLength());
    }
  }

  private record Window(String object, long offset, ByteBuffer bytes) {
    /** Empty if the window does not have that offset. */
    ByteBuffer slice(String wanted, long from, int maxLength) {
      long at = from - offset;
      return at >= 0 && at < bytes.limit() && wanted.equals(object)
          ? bytes.slice((int) at, (int) Math.min(maxLength, bytes.limit() - at))
          : bytes.slice(0, 0);
    }
  }

  private static final Window EMPTY = new Window("", 0, ByteBuffer.allocate(0));

  private final BlockStore blocks;
  private final DiskCache cache;
  private final TableUsage usage;
  private Window window = EMPTY;

  BlockReader(BlockStore blocks, DiskCache cache, TableUsage usage) {
    this.blocks = blocks;
    this.cache = cache;
    this.usage = usage;
  }

  /** Appends a block's raw content. A range that is larger than the block must fit one GET. */
  public void read(Block type, BlockRef block, Range range, Access access, Spool out)
      throws StorageException {
    Access first = type == Block.DELTA && access.fillsCache() && cache.isBesideStore() ? Access.BULK : access;
    // The second attempt tells a damaged cache file from a damaged object.
    if (!tryRead(type, block, range, first, out) && !tryRead(type, block, range, Access.VERIFY, out)) {
      throw Block.damaged(block.getObject(),
          "wrong checksum or length of the block at offset " + block.getOffset());
    }
  }

  private boolean tryRead(Block type, BlockRef block, Range range, Access access, Spool out)
      throws StorageException {
    try (Spool stored = cache.newSpool()) {
      stored.expect(block.getLength());
      boolean downloaded = fetch(block, range, access, stored);
      if (type == Block.CHUNK && access.fillsCache()) {
        (downloaded ? usage.misses : usage.hits).increment();
      }
      if (Block.matches(block, stored.content())) {
        blocks.decode(type, stored.content(), block.getObject(), block.getOffset(), out);
        return true;
      }
    }
    window = EMPTY;
    if (access != Access.VERIFY) {
      cache.evict(block.getObject());
    }
    return false;
  }

  /** Returns whether it made a request. The output is short if the object is. */
  private boolean fetch(BlockRef block, Range range, Access access, Spool out) throws StorageException {
    boolean downloaded = false;
    String object = block.getObject();
    while (out.size() < block.getLength()) {
      long at = block.getOffset() + out.size();
      int missing = block.getLength() - out.size();
      ByteBuffer piece = readLocal(object, at, missing, access);
      if (!piece.hasRemaining()) {
        download(object, out.size() == 0 ? range : new Range(at, range.to()), access);
        downloaded = true;
        piece = window.slice(object, at, missing);
        if (!piece.hasRemaining()) {
          break;
        }
      }
      out.write(piece);
    }
    return downloaded;
  }

  private ByteBuffer readLocal(String object, long offset, int maxLength, Access access) {
    ByteBuffer piece = window.slice(object, offset, maxLength);
    if (piece.hasRemaining() || access == Access.VERIFY) {
      return piece;
    }
    byte[] cached = cache.read(object, offset, maxLength, access);
    return cached == null ? piece : ByteBuffer.wrap(cached);
  }

  private void download(String object, Range range, Access access) throws StorageException {
    int length = (int) Math.min(MAX_GET_BYTES, range.to() - range.from());
    window = new Window(object, range.from(), blocks.download(object, range.from(), length));
    if (access.fillsCache()) {
      cache.write(object, range.from(), window.bytes(), access, usage);
    }
  }
}
