package io.pika.node.storage.cache;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.WouldBlockException;
import io.pika.node.storage.file.ReadMode;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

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

  /** A longer block is put together in a spool, which may need a temporary file. */
  private static final int MAX_READY_BYTES = 256 << 10;
  private static final Window EMPTY = new Window("", 0, ByteBuffer.allocate(0));

  private final BlockStore blocks;
  private final BlockFormats formats;
  private final DiskCache cache;
  private final TableUsage usage;
  private Window window = EMPTY;
  /** Whether the current block has needed a request, or the disk of a store that is read in place. */
  private boolean missed;

  BlockReader(BlockStore blocks, BlockFormats formats, DiskCache cache, TableUsage usage) {
    this.formats = formats;
    this.blocks = blocks;
    this.cache = cache;
    this.usage = usage;
  }

  /** Appends a block's raw content. A range that is larger than the block must fit one GET. */
  public void read(Block type, BlockRef block, Range range, Access access, Spool out)
      throws StorageException {
    if (blocks.mode() != ReadMode.BLOCKING && block.getLength() > MAX_READY_BYTES) {
      throw new WouldBlockException();
    }
    boolean bypasses = type == Block.DELTA && access.fillsCache() && cache.isBesideStore();
    if (tryRead(type, block, range, bypasses ? Access.BULK : access, out)) {
      return;
    }
    if (blocks.mode() != ReadMode.BLOCKING) {
      throw new WouldBlockException();
    }
    blocks.evict(block.getObject());
    // The second attempt tells a damaged cache file from a damaged object.
    if (!tryRead(type, block, range, Access.VERIFY, out)) {
      throw Block.damaged(block.getObject(),
          "wrong checksum or length of the block at offset " + block.getOffset());
    }
  }

  private boolean tryRead(Block type, BlockRef block, Range range, Access access, Spool out)
      throws StorageException {
    missed = false;
    ByteBuffer first = piece(type, block, 0, range, access);
    if (first.limit() == block.getLength()) {
      return decode(type, block, first, access, out);
    }
    try (Spool stored = cache.newSpool()) {
      stored.expect(block.getLength());
      // It stays short if the object is.
      for (ByteBuffer next = first; next
          .hasRemaining(); next = piece(type, block, stored.size(), range, access)) {
        stored.write(next);
      }
      return decode(type, block, stored.content(), access, out);
    }
  }

  private boolean decode(Block type, BlockRef block, ByteBuffer stored, Access access, Spool out)
      throws StorageException {
    if (access.fillsCache()
        && (type == Block.CHUNK || type == Block.KEYS || (type == Block.VALUES && missed))) {
      (missed ? usage.misses : usage.hits).increment();
    }
    if (!Block.matches(block, stored)) {
      window = EMPTY;
      return false;
    }
    formats.decode(type, stored, block, blocks.mode(), out);
    return true;
  }

  /** Some of a block's bytes after the first ones; empty at the end of the block or of its object. */
  private ByteBuffer piece(Block type, BlockRef block, int done, Range range, Access access)
      throws StorageException {
    String object = block.getObject();
    long at = block.getOffset() + done;
    int missing = block.getLength() - done;
    ByteBuffer piece = window.slice(object, at, missing);
    if (piece.hasRemaining() || missing == 0) {
      return piece;
    }
    byte[] local = access == Access.VERIFY ? null : readLocal(type, object, at, missing, access);
    if (local != null) {
      return ByteBuffer.wrap(local);
    }
    if (blocks.mode() != ReadMode.BLOCKING) {
      throw new WouldBlockException();
    }
    download(object, done == 0 ? range : new Range(at, range.to()), access);
    missed = true;
    return window.slice(object, at, missing);
  }

  /** A delta is read once and whole, so its file is not worth keeping open. */
  private byte @Nullable [] readLocal(Block type, String object, long offset, int maxLength, Access access) {
    if (blocks.cachesObjects()) {
      return cache.read(object, offset, maxLength, access, blocks.mode());
    }
    if (type == Block.DELTA) {
      return null;
    }
    if (blocks.mode() != ReadMode.BLOCKING) {
      return blocks.readInPlace(object, offset, maxLength, blocks.mode());
    }
    try {
      return blocks.readInPlace(object, offset, maxLength, ReadMode.BATCHED);
    } catch (WouldBlockException notInPageCache) {
      missed = true;
      return blocks.readInPlace(object, offset, maxLength, ReadMode.BLOCKING);
    }
  }

  private void download(String object, Range wanted, Access access) throws StorageException {
    boolean fills = access.fillsCache() && blocks.cachesObjects();
    Range range = fills ? cache.widen(wanted) : wanted;
    int length = (int) Math.min(MAX_GET_BYTES, range.to() - range.from());
    window = new Window(object, range.from(), blocks.download(object, range.from(), length));
    if (fills) {
      cache.write(object, range.from(), window.bytes(), access, usage);
    }
  }
}
