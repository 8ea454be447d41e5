package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import java.nio.ByteBuffer;

/** Streams an image with newer changes applied. */
public final class ImageMerge {
  /** Receives the result by slot and key. Buffers are valid during the call. */
  public interface Output {
    void entry(int slot, ByteBuffer key, ByteBuffer value) throws StorageException;

    void unchanged(ChunkRef chunk) throws StorageException;
  }

  private final BlockStore blocks;
  private final SortedChanges changes;
  private final Output output;

  public ImageMerge(BlockStore blocks, SortedChanges changes, Output output) {
    this.blocks = blocks;
    this.changes = changes;
    this.output = output;
  }

  public void run(Image image) throws StorageException {
    try (ImageCursor entries = new ImageReader(blocks, image).scanAll(changes)) {
      while (entries.next()) {
        output.entry(entries.slot(), entries.key(), entries.value());
      }
    }
  }
}
