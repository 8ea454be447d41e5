package io.pika.node.storage.tree;

import com.google.protobuf.ByteString;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.core.rpc.StorageProto.KeyBound;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.node.storage.entry.Keys;
import io.pika.node.storage.entry.SlotKey;
import java.util.Arrays;

/** The key ranges of layers and packs. Only the layers of an open merge count for less than the whole table. */
public final class Bounds {
  private Bounds() {}

  /** Inclusive. */
  public static SlotKey from(Layer layer) {
    return layer.hasFrom() ? key(layer.getFrom().getSlot(), layer.getFrom().getKey()) : SlotKey.MIN;
  }

  /** Exclusive. */
  public static SlotKey to(Layer layer) {
    return layer.hasTo() ? key(layer.getTo().getSlot(), layer.getTo().getKey()) : SlotKey.MAX;
  }

  public static boolean covers(Layer layer, SlotKey key) {
    return (!layer.hasFrom() || from(layer).compareTo(key) <= 0)
        && (!layer.hasTo() || key.compareTo(to(layer)) < 0);
  }

  /** This and {@link #last} may be cut, as any key in the index. */
  public static SlotKey first(IndexPageRef node) {
    return key(node.getSlot(), node.getFirstKey());
  }

  public static SlotKey last(IndexPageRef node) {
    return key(node.getLastSlot(), node.getLastKey());
  }

  /** The lowest key above this one. */
  public static SlotKey successor(SlotKey key) {
    return SlotKey.of(key.slot(), Arrays.copyOf(Keys.copy(key.key()), key.key().limit() + 1));
  }

  public static KeyBound encode(SlotKey key) {
    return KeyBound.newBuilder().setSlot(key.slot()).setKey(ByteString.copyFrom(Keys.copy(key.key())))
        .build();
  }

  private static SlotKey key(int slot, ByteString key) {
    return SlotKey.of(slot, key.toByteArray());
  }
}
