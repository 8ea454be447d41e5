package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Pack;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/** A job that replaces adjacent layers with one. Its result refers only to new packs and to those of its inputs. */
public final class LayerMerge {
  private static final int SMALL_PACK_BYTES = 1 << 20;
  private static final int MAX_SMALL_PACKS = 16;

  private final List<Layer> inputs;
  private final LayerWriter.Tombstones tombstones;

  /** Merges the layers [from, to), counted from the newest. */
  public LayerMerge(Image image, int from, int to) {
    List<Layer> layers = Images.layers(image);
    inputs = List.copyOf(layers.subList(from, to));
    tombstones = to == layers.size() ? LayerWriter.Tombstones.DROP : LayerWriter.Tombstones.KEEP;
  }

  /** Newest first. */
  public List<Layer> inputs() {
    return inputs;
  }

  /** Blocks until the new layer is uploaded, in packs with the supplied keys. */
  public ImageEdit run(BlockStore blocks, Supplier<String> names, Cancellation cancellation)
      throws StorageException {
    try (LayerWriter writer = new LayerWriter(blocks, worthKeeping(Images.packs(blocks, inputs)), names)) {
      writer.addAll(new ImageReader(blocks, inputs).bulkSources(Scan.ALL), tombstones, cancellation);
      List<Layer> output = writer.finish();
      return current -> replaceInputs(current, output);
    }
  }

  /** The chunks of sparse packs, and of too many small ones, are written again so that those can be deleted. */
  private static List<Pack> worthKeeping(List<Pack> packs) {
    boolean keepSmall = packs.stream().filter(pack -> pack.getBytes() < SMALL_PACK_BYTES)
        .count() < MAX_SMALL_PACKS;
    return packs.stream().filter(pack -> 2 * pack.getLiveBytes() >= pack.getBytes()
        && (keepSmall || pack.getBytes() >= SMALL_PACK_BYTES)).toList();
  }

  private Image replaceInputs(Image current, List<Layer> output) {
    List<Layer> layers = new ArrayList<>(Images.layers(current));
    int at = Collections.indexOfSubList(layers, inputs);
    if (at < 0) {
      throw new IllegalStateException("the merged layers are no longer in the image");
    }
    layers.subList(at, at + inputs.size()).clear();
    long liveBytes = layers.isEmpty() ? Images.rawBytes(output) : Images.liveBytes(current);
    layers.addAll(at, output);
    return Images.assemble(current.toBuilder(), layers, liveBytes);
  }
}
