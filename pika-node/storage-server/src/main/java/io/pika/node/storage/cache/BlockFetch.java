package io.pika.node.storage.cache;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** The read of one block, by whichever thread comes first: a prefetching one, or the one that needs the content. */
public final class BlockFetch implements AutoCloseable {
  private final BlockStore blocks;
  private final Block type;
  private final BlockRef block;
  private final long rawBytes;
  private final AtomicBoolean started = new AtomicBoolean();
  private final CompletableFuture<Spool> content = new CompletableFuture<>();

  BlockFetch(BlockStore blocks, Block type, BlockRef block, long rawBytes) {
    this.rawBytes = rawBytes;
    this.blocks = blocks;
    this.type = type;
    this.block = block;
  }

  void run() {
    if (started.getAndSet(true)) {
      return;
    }
    Spool raw = blocks.newSpool();
    try {
      raw.expect(rawBytes);
      blocks.read(type, block, raw);
      content.complete(raw);
    } catch (StorageException | RuntimeException | Error e) {
      raw.close();
      content.completeExceptionally(e);
    }
  }

  /** Blocks. The raw content is valid until the close. */
  public ByteBuffer await() throws StorageException {
    run();
    return Tasks.await(content).content();
  }

  /** Does not wait for a running read, which frees its content when it ends. */
  @Override
  public void close() {
    started.set(true);
    var _ = content.thenAccept(Spool::close);
  }
}
