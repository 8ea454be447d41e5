package io.pika.node.storage.table;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.LoadReply;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import io.pika.node.storage.image.ImageMerge;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Cuts the result of a merge into load replies. Entries travel in the encoding of a chunk, so unchanged chunks are not parsed. */
final class ReplyEncoder implements ImageMerge.Output {
  private static final int REPLY_BYTES = 256 << 10;

  private final BlockStore blocks;
  private final Deque<SlotCheckpoint> unfinished;
  private final TableLoader.Replies replies;
  private final ByteBuffer buffer = ByteBuffer.allocate(REPLY_BYTES);
  private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);

  ReplyEncoder(BlockStore blocks, List<SlotCheckpoint> slots, TableLoader.Replies replies) {
    this.blocks = blocks;
    this.unfinished = new ArrayDeque<>(slots);
    this.replies = replies;
  }

  @Override
  public void entry(int slot, ByteBuffer key, ByteBuffer value) throws StorageException {
    enterSlot(slot);
    write(length.putInt(0, key.limit()));
    write(key);
    write(length.putInt(0, value.limit()));
    write(value);
  }

  @Override
  public void unchanged(ChunkRef chunk) throws StorageException {
    enterSlot(chunk.getSlot());
    try (Spool raw = blocks.newSpool()) {
      blocks.read(Block.CHUNK, chunk.getBlock(), raw);
      write(raw.content());
    }
  }

  void finish() throws StorageException {
    while (!unfinished.isEmpty()) {
      endSlot();
    }
  }

  private void enterSlot(int slot) throws StorageException {
    while (unfinished.element().getSlot() != slot) {
      endSlot();
    }
  }

  private void endSlot() throws StorageException {
    replies.send(drain().setEnd(unfinished.remove()).build());
  }

  private void write(ByteBuffer bytes) throws StorageException {
    for (int at = 0; at < bytes.limit();) {
      if (!buffer.hasRemaining()) {
        replies.send(drain().build());
      }
      int count = Math.min(buffer.remaining(), bytes.limit() - at);
      buffer.put(buffer.position(), bytes, at, count).position(buffer.position() + count);
      at += count;
    }
  }

  private LoadReply.Builder drain() {
    ByteString entries = ByteString.copyFrom(buffer.flip());
    buffer.clear();
    return LoadReply.newBuilder().setSlot(unfinished.element().getSlot()).setEntries(entries);
  }
}
