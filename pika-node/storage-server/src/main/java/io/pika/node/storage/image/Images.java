package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.Pack;
import io.pika.core.rpc.StorageProto.Retired;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.Access;
import io.pika.node.storage.cache.BlockReader;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.tree.PackTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Operations on whole images. Those with a block store block; those with names write packs under the supplied unique keys. */
public final class Images {
  private static final Logger LOG = LoggerFactory.getLogger(Images.class);

  /** Hears of each finished chunk, and may stop the job by throwing. */
  public interface Progress {
    void advance(long rawBytes) throws StorageException;
  }

  private Images() {}

  /** Newest first. A version 1 image is one layer. */
  public static List<Layer> layers(Image image) {
    if (image.getIndexCount() == 0) {
      return image.getLayersList();
    }
    return List.of(PackWriter.sizesOf(image.getPacksList()).setRawBytes(image.getRawBytes())
        .setUnlayered(image.toBuilder().clearWalEnd().clearTimeMs().clearSlots()).build());
  }

  /** The size of the image's objects. */
  public static long storedBytes(Image image) {
    return layers(image).stream().mapToLong(Layer::getStoredBytes).sum();
  }

  /** An estimate of the uncompressed size of the live entries. */
  public static long liveBytes(Image image) {
    return image.getIndexCount() == 0 ? image.getLiveBytes() : image.getRawBytes();
  }

  /** The live bytes without the stored replies: what quotas and bills count. */
  public static long dataBytes(Image image) {
    return Math.max(0,
        liveBytes(image) - image.getReplyBytesMap().values().stream().mapToLong(Long::longValue).sum());
  }

  public static long keys(List<SlotCheckpoint> slots) {
    return slots.stream().mapToLong(SlotCheckpoint::getKeys).sum();
  }

  static long rawBytes(List<Layer> layers) {
    return layers.stream().mapToLong(Layer::getRawBytes).sum();
  }

  static Image assemble(Image.Builder image, List<Layer> layers, long liveBytes) {
    return image.clearIndex().clearPacks().clearLayers().addAllLayers(layers).setRawBytes(rawBytes(layers))
        .setLiveBytes(Math.min(liveBytes, rawBytes(layers))).build();
  }

  /** Every object that the image needs, with its size. Its cost grows with the image. */
  public static SortedMap<String, Long> objects(BlockStore blocks, Image image) throws StorageException {
    return objects(blocks, layers(image));
  }

  public static SortedMap<String, Long> objects(BlockStore blocks, List<Layer> layers)
      throws StorageException {
    SortedMap<String, Long> objects = new TreeMap<>();
    for (Layer layer : layers) {
      if (PackTree.isPartitioned(layer)) {
        objects.putAll(PackTree.of(blocks, layer).objects());
      } else {
        packs(blocks, List.of(layer)).forEach(pack -> objects.put(pack.getObject(), pack.getBytes()));
      }
    }
    return objects;
  }

  /** For layers that are not partitioned. */
  static List<Pack> packs(BlockStore blocks, List<Layer> layers) throws StorageException {
    List<Pack> packs = new ArrayList<>();
    for (Layer layer : layers) {
      packs.addAll(new LayerReader(blocks, layer, Access.POINT).packs());
    }
    return packs;
  }

  /** Writes the changes between a manifest's image and its end as a new layer. Merges may run meanwhile, but no other fold. */
  public static ImageEdit fold(BlockStore blocks, Manifest source, SortedChanges changes,
      Supplier<String> names, Cancellation cancellation)
      throws StorageException {
    List<Layer> added;
    try (LayerWriter writer = new LayerWriter(blocks, List.of(), names)) {
      writer.addAll(List.of(new ChangeSource(changes, Scan.ALL)),
          layers(source.getImage()).isEmpty() ? LayerWriter.Tombstones.DROP : LayerWriter.Tombstones.KEEP,
          cancellation);
      added = writer.finish();
    }
    long liveBytes = estimateLiveBytes(blocks, source, added);
    Map<Integer, Long> replyBytes = changes.replies.measure(source.getImage().getReplyBytesMap(),
        new ImageReader(blocks, stack(added, source.getImage())));
    return foldEdit(blocks, source, added, liveBytes, replyBytes);
  }

  /** The edit of a fold that has written at most one layer. */
  public static ImageEdit foldEdit(BlockStore blocks, Manifest source, List<Layer> added, long liveBytes,
      Map<Integer, Long> replyBytes) {
    Image.Builder folded = Image.newBuilder().setWalEnd(source.getWalEnd()).setTimeMs(source.getTimeMs())
        .addAllSlots(source.getSlotsList()).putAllReplyBytes(replyBytes);
    if (blocks.writesSections()) {
      folded.setRetired(Retired.getDefaultInstance());
    }
    return current -> {
      if (current.getWalEnd() != source.getImage().getWalEnd()) {
        throw new IllegalStateException("the image has advanced since the fold started");
      }
      return assemble(folded, stack(added, current), liveBytes);
    };
  }

  private static List<Layer> stack(List<Layer> added, Image image) {
    return Stream.concat(added.stream(), layers(image).stream()).toList();
  }

  /** The estimate only schedules merges. It must not fail a fold because a merge has replaced the old layers meanwhile. */
  private static long estimateLiveBytes(BlockStore blocks, Manifest source, List<Layer> added)
      throws StorageException {
    Image old = source.getImage();
    try {
      return LiveBytes.estimate(blocks, stack(added, old));
    } catch (StorageException e) {
      if (e.kind() != StorageException.Kind.BROKEN) {
        throw e;
      }
      LOG.debug("Cannot sample the image of table {}", source.getTable(), e);
      double keptShare = Math.min(1,
          (double) keys(source.getSlotsList()) / Math.max(1, keys(old.getSlotsList())));
      return (long) (keptShare * (liveBytes(old) + rawBytes(added)));
    }
  }

  /** Joins the results of several {@link ImageBuilder}s, whose slots must be disjoint. It writes only an index. */
  public static Image combine(BlockStore blocks, List<Image> parts, Supplier<String> names)
      throws StorageException {
    record Part(SlotCheckpoint checkpoint, List<Layer> layers) {}
    SortedMap<Integer, Part> slots = new TreeMap<>();
    List<Pack> packs = new ArrayList<>();
    for (Image part : parts) {
      List<Layer> layers = layers(part);
      packs.addAll(packs(blocks, layers));
      for (SlotCheckpoint checkpoint : part.getSlotsList()) {
        if (layers.size() > 1 || slots.put(checkpoint.getSlot(), new Part(checkpoint, layers)) != null) {
          throw new IllegalArgumentException(
              "slot " + checkpoint.getSlot() + " is in more than one part or layer");
        }
      }
    }
    Image.Builder image = Image.newBuilder();
    try (LayerWriter writer = new LayerWriter(blocks, packs, names)) {
      for (Part part : slots.values()) {
        image.addSlots(part.checkpoint());
        for (Layer layer : part.layers()) {
          reuseSlot(new LayerReader(blocks, layer, Access.SCAN), part.checkpoint().getSlot(), writer);
        }
      }
      List<Layer> layers = writer.finish();
      return assemble(image, layers, rawBytes(layers));
    }
  }

  private static void reuseSlot(LayerReader layer, int slot, LayerWriter writer) throws StorageException {
    IndexCursor index = new IndexCursor(layer, Scan.ALL);
    IndexEntry chunk = index.seek(SlotKey.startOf(slot));
    for (; chunk != null && chunk.firstSlot() == slot; chunk = index.next()) {
      writer.reuse(chunk);
    }
  }

  /**
   * Downloads every block, and checks each chunk against the index, its filter and the pack list. The progress adds up to the image's
   * raw bytes, unless a merge is open. Returns the number of entries in all layers.
   */
  public static long verify(BlockStore blocks, Image image, Progress progress) throws StorageException {
    long entries = 0;
    for (Layer layer : layers(image)) {
      LayerReader reader = new LayerReader(blocks, layer, Access.VERIFY);
      Set<String> packs = objects(blocks, List.of(layer)).keySet();
      IndexCursor index = new IndexCursor(reader, Scan.ALL);
      SlotKey previous = SlotKey.MIN;
      for (IndexEntry indexed = index.seek(SlotKey.MIN); indexed != null; indexed = index.next()) {
        BlockRef block = indexed.block();
        try (Chunk chunk = index.read(Access.VERIFY, BlockReader.MAX_GET_BYTES)) {
          if (!packs.contains(block.getObject()) || chunk.entry(0).key().compareTo(previous) < 0
              || !indexed.describes(chunk)) {
            throw Block.damaged(block.getObject(),
                "the chunk at offset " + block.getOffset() + " does not match its index");
          }
          entries += chunk.size();
        }
        previous = indexed.last();
        progress.advance(indexed.rawBytes());
      }
    }
    return entries;
  }
}
