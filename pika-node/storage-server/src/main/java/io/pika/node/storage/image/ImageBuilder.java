package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.Entry;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;

/** Writes an image from entries in ascending order of slot and key, in bounded memory. One thread. */
public final class ImageBuilder implements AutoCloseable {
  private final LayerWriter writer;
  private final Image.Builder image = Image.newBuilder();
  /** A bound of the last key, or the start of the next slot. */
  private SlotKey position = SlotKey.MIN;

  /** @param names supplies a unique key for each pack */
  public ImageBuilder(BlockStore blocks, Supplier<String> names) {
    writer = new LayerWriter(blocks, List.of(), names);
  }

  /** Copies the remaining bytes of the buffers, and leaves their positions unchanged. */
  public void add(int slot, ByteBuffer key, ByteBuffer value) throws StorageException {
    advance(SlotKey.of(slot, Keys.bound(key.slice())));
    writer.add(Entry.put(new SlotKey(slot, key.slice()), value.slice()));
  }

  /** Ends a slot, which may have had no entries. */
  public void endSlot(SlotCheckpoint checkpoint) {
    advance(SlotKey.startOf(checkpoint.getSlot() + 1));
    image.addSlots(checkpoint);
  }

  private void advance(SlotKey next) {
    if (next.compareTo(position) < 0) {
      throw new IllegalArgumentException("the slots and keys of an image must be added in ascending order");
    }
    position = next;
  }

  /** Uploads the rest. The caller sets the image's WAL offset and time. */
  public Image finish() throws StorageException {
    List<Layer> layers = writer.finish();
    return Images.assemble(image, layers, Images.rawBytes(layers));
  }

  @Override
  public void close() {
    writer.close();
  }
}
