package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.Section;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;

/** Writes the blocks of one chunk, side by side in one pack. */
interface ChunkContent extends AutoCloseable {
  void add(Entry entry) throws StorageException;

  /** Writes what is left, and says where the chunk is. */
  void finish(ChunkRef.Builder chunk) throws StorageException;

  @Override
  void close();

  /** One block, for clusters below feature level 4. */
  final class SingleBlock implements ChunkContent {
    private final Spool content;
    private final PackWriter packs;

    SingleBlock(Spool content, PackWriter packs) {
      this.content = content;
      this.packs = packs;
    }

    @Override
    public void add(Entry entry) {
      if (content.size() == 0) {
        content.expect(Chunk.TARGET_BYTES + Chunk.TARGET_BYTES / 8);
      }
      Section.encodeStart(entry, content);
      content.write(entry.value());
    }

    @Override
    public void finish(ChunkRef.Builder chunk) throws StorageException {
      chunk.setBlock(packs.write(Block.CHUNK, content.content()));
    }

    @Override
    public void close() {
      content.close();
    }
  }
}
