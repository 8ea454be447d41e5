package io.pika.node.storage.image;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.ChunkRef;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.IndexPage;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.node.log.RecordView;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Spool;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies sorted changes to an image in one pass. It reads only the chunks that they touch. */
public final class ImageMerge {
  /** Receives the result by slot and key. Buffers are valid during the call, and their positions must not be changed. */
  public interface Output {
    void entry(int slot, ByteBuffer key, ByteBuffer value) throws StorageException;

    void unchanged(ChunkRef chunk) throws StorageException;
  }

  private final BlockStore blocks;
  private final SortedChanges changes;
  private final Output output;
  private final RangeTombstones tombstones = new RangeTombstones();
  /** The last put or delete that was applied; it hides older versions of its key. */
  private @Nullable Change applied;

  public ImageMerge(BlockStore blocks, SortedChanges changes, Output output) {
    this.blocks = blocks;
    this.changes = changes;
    this.output = output;
  }

  public void run(Image image) throws StorageException {
    for (IndexPageRef page : image.getIndexList()) {
      for (ChunkRef chunk : readIndex(page.getBlock())) {
        merge(chunk);
      }
    }
    while (changes.hasNext()) {
      apply(changes.next());
    }
  }

  private List<ChunkRef> readIndex(BlockRef page) throws StorageException {
    try (Spool raw = blocks.newSpool()) {
      blocks.read(Block.INDEX, page, raw);
      return IndexPage.parseFrom(ByteString.copyFrom(raw.content())).getChunksList();
    } catch (InvalidProtocolBufferException e) {
      throw Block.damaged(page.getObject(), "invalid index page");
    }
  }

  private void merge(ChunkRef chunk) throws StorageException {
    int slot = chunk.getSlot();
    ByteBuffer first = ByteBuffer.wrap(chunk.getFirstKey().toByteArray());
    while (changes.hasNext() && changes.peek().compareKey(slot, first) < 0) {
      apply(changes.next());
    }
    boolean startsDeleted = tombstones.advance(slot, first) > 0;
    boolean hasChanges = changes.hasNext() && changes.peek().slot() == slot
        && !Keys.isAfter(changes.peek().key(), chunk);
    if (!startsDeleted && !hasChanges) {
      output.unchanged(chunk);
    } else if (!tombstones.cover(chunk)) {
      try (Spool raw = blocks.newSpool()) {
        blocks.read(Block.CHUNK, chunk.getBlock(), raw);
        for (ByteBuffer entries = raw.content(); entries.hasRemaining();) {
          merge(slot, RecordView.field(entries), RecordView.field(entries));
        }
      }
    }
  }

  private void merge(int slot, ByteBuffer key, ByteBuffer value) throws StorageException {
    while (changes.hasNext() && changes.peek().compareKey(slot, key) <= 0) {
      apply(changes.next());
    }
    if (tombstones.advance(slot, key) == 0 && !isOverwritten(slot, key)) {
      output.entry(slot, key, value);
    }
  }

  private void apply(Change change) throws StorageException {
    long deletedAt = tombstones.advance(change.slot(), change.key());
    if (change.type() == Change.Type.DELETE_RANGE) {
      tombstones.add(change.value(), change.sequence());
    } else if (!isOverwritten(change.slot(), change.key())) {
      applied = change;
      if (change.type() == Change.Type.PUT && change.sequence() > deletedAt) {
        output.entry(change.slot(), change.key(), change.value());
      }
    }
  }

  private boolean isOverwritten(int slot, ByteBuffer key) {
    return applied != null && applied.compareKey(slot, key) == 0;
  }
}
