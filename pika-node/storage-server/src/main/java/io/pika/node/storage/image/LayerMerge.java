package io.pika.node.storage.image;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.IndexPageRef;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Pack;
import io.pika.core.rpc.StorageProto.Retired;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.entry.SlotKey;
import io.pika.node.storage.tree.Bounds;
import io.pika.node.storage.tree.PackTree;
import io.pika.node.storage.tree.Partitioning;
import io.pika.node.storage.tree.TreeWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A job that replaces adjacent layers with one, or does the next step of that. A merge that is larger than one step stays <i>open</i> in the
 * image: its output counts below some key, and its inputs from there on. The result refers only to new objects and to those of the inputs.
 */
public final class LayerMerge {
  private static final int SMALL_PACK_BYTES = 1 << 20;
  private static final int MAX_SMALL_PACKS = 16;
  /** Keeps the manifest small. The collector finds more than these by listing. */
  private static final int MAX_LISTED_OBJECTS = 2048;

  /**
   * What a step has written.
   *
   * @param packs new and moved ones, in key order
   * @param end the key at which the next step starts; null if this is the last
   */
  public record Step(List<IndexPageRef> packs, @Nullable SlotKey end) {}

  private final List<Layer> inputs;
  private final LayerWriter.Tombstones tombstones;
  private final long liveBytesAtStart;

  /** Merges the layers [from, to), counted from the newest. That continues an open merge if they are its layers. Only a merge of all
   * layers can take over others. */
  public LayerMerge(Image image, int from, int to) {
    List<Layer> layers = Images.layers(image);
    inputs = List.copyOf(layers.subList(from, to));
    tombstones = to == layers.size() ? LayerWriter.Tombstones.DROP : LayerWriter.Tombstones.KEEP;
    liveBytesAtStart = id() == 0 ? Images.liveBytes(image) : inputs.getFirst().getMergeLiveBytes();
    if (id() == 0 && hasBounds() && inputs.size() < layers.size()) {
      throw new IllegalArgumentException("some of the layers belong to an open merge");
    }
  }

  /** The next step of each open merge, newest first. */
  public static List<LayerMerge> open(Image image) {
    List<Layer> layers = Images.layers(image);
    List<LayerMerge> open = new ArrayList<>();
    for (int from = 0, to = 1; to <= layers.size(); to++) {
      long id = layers.get(from).getMerge();
      if (to == layers.size() || layers.get(to).getMerge() != id) {
        if (id != 0) {
          open.add(new LayerMerge(image, from, to));
        }
        from = to;
      }
    }
    return open;
  }

  /** 0 before the first step. */
  private long id() {
    long first = inputs.getFirst().getMerge();
    return inputs.stream().allMatch(layer -> layer.getMerge() == first) ? first : 0;
  }

  private boolean hasBounds() {
    return inputs.stream().anyMatch(layer -> layer.getMerge() != 0);
  }

  private boolean hasOutput() {
    return id() != 0 && !inputs.getFirst().hasFrom();
  }

  public long liveBytesAtStart() {
    return liveBytesAtStart;
  }

  /** The layers that it replaces, newest first. In an open merge, the first may be the output so far. */
  public List<Layer> inputs() {
    return inputs;
  }

  /** Those that are left to read. */
  public List<Layer> sources() {
    return inputs.subList(hasOutput() ? 1 : 0, inputs.size());
  }

  /** Whether it runs in steps, if the feature level allows that. */
  public boolean isStepwise(Partitioning sizes) {
    return hasBounds() || Images.rawBytes(inputs) > sizes.stepBytes();
  }

  public ImageEdit run(BlockStore blocks, Supplier<String> names, Cancellation cancellation)
      throws StorageException {
    return run(blocks, names, Partitioning.DEFAULT, cancellation);
  }

  /** Blocks until the new objects are uploaded, with the supplied keys. */
  public ImageEdit run(BlockStore blocks, Supplier<String> names, Partitioning sizes,
      Cancellation cancellation)
      throws StorageException {
    if (hasBounds() || (blocks.writesSections() && isStepwise(sizes))) {
      try (MergeStep step = new MergeStep(blocks, names, sizes, tombstones)) {
        return finishStep(blocks, step.run(sources(), cancellation),
            new TreeWriter(blocks, names, sizes.fanOut()));
      }
    }
    List<Pack> listed = Images.packs(blocks,
        inputs.stream().filter(layer -> !PackTree.isPartitioned(layer)).toList());
    try (LayerWriter writer = new LayerWriter(blocks, worthKeeping(listed), names)) {
      writer.addAll(new ImageReader(blocks, inputs).bulkSources(Scan.ALL), tombstones, cancellation);
      return finishWhole(blocks, writer.finish());
    }
  }

  /** The chunks of sparse packs, and of too many small ones, are written again so that those can be deleted. */
  private static List<Pack> worthKeeping(List<Pack> packs) {
    boolean keepSmall = packs.stream().filter(pack -> pack.getBytes() < SMALL_PACK_BYTES)
        .count() < MAX_SMALL_PACKS;
    return packs.stream().filter(pack -> 2 * pack.getLiveBytes() >= pack.getBytes()
        && (keepSmall || pack.getBytes() >= SMALL_PACK_BYTES)).toList();
  }

  /** The edit of a merge that has written at most one layer, in one job. */
  public ImageEdit finishWhole(BlockStore blocks, List<Layer> output) throws StorageException {
    Map<String, Long> retired = Images.objects(blocks, inputs);
    retired.keySet().removeAll(Images.objects(blocks, output).keySet());
    return edit(blocks, output, retired);
  }

  /** Adds a step's packs to the output, and drops those of the inputs that it has passed. */
  public ImageEdit finishStep(BlockStore blocks, Step step, TreeWriter tree) throws StorageException {
    Layer output = hasOutput() ? inputs.getFirst() : Layer.getDefaultInstance();
    if (!step.packs().isEmpty()) {
      output = tree.append(output, step.packs());
    }
    Map<String, Long> retired = new TreeMap<>(tree.replacedPages());
    List<Layer.Builder> result = new ArrayList<>();
    SlotKey end = step.end();
    long id = id() != 0 ? id() : ThreadLocalRandom.current().nextLong() | 1;
    for (Layer source : sources()) {
      Layer.Builder rest = end == null ? null : restOf(blocks, source, end, retired);
      if (rest == null) {
        retired.putAll(Images.objects(blocks, List.of(source)));
      } else {
        result.add(rest.setMerge(id).setMergeLiveBytes(liveBytesAtStart));
      }
    }
    if (PackTree.isPartitioned(output)) {
      result.addFirst(end == null || result.isEmpty()
          ? output.toBuilder().clearMerge().clearMergeLiveBytes().clearTo()
          : output.toBuilder().setMerge(id).setMergeLiveBytes(liveBytesAtStart).setTo(Bounds.encode(end)));
    }
    step.packs().forEach(pack -> retired.remove(pack.getBlock().getObject()));
    return edit(blocks, result.stream().map(Layer.Builder::build).toList(), retired);
  }

  /** Null if nothing is left. A layer that is not partitioned keeps its packs until the merge ends. */
  private static Layer.@Nullable Builder restOf(BlockStore blocks, Layer source, SlotKey from,
      Map<String, Long> retired)
      throws StorageException {
    if (from.compareTo(Bounds.from(source)) <= 0) {
      return source.toBuilder();
    }
    Layer.Builder rest = source.toBuilder().setFrom(Bounds.encode(from));
    if (!PackTree.isPartitioned(source)) {
      return rest;
    }
    PackTree packs = PackTree.of(blocks, source);
    PackTree.Prefix passed = packs.before(from);
    if (passed.packs() == source.getPacks()) {
      return null;
    }
    Map<String, Long> dropped = packs.droppedUpTo(passed.packs());
    retired.putAll(dropped);
    return rest.setDroppedPacks(passed.packs()).setDroppedRawBytes(passed.rawBytes())
        .setRawBytes(source.getRawBytes() + source.getDroppedRawBytes() - passed.rawBytes())
        .setStoredBytes(source.getStoredBytes() - sum(dropped));
  }

  private static long sum(Map<String, Long> sizes) {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  private ImageEdit edit(BlockStore blocks, List<Layer> output, Map<String, Long> retired) {
    long retiredBytes = sum(retired);
    Retired listed = blocks.writesSections() && retired.size() <= MAX_LISTED_OBJECTS
        ? Retired.newBuilder().addAllObjects(retired.keySet()).build()
        : null;
    return new ImageEdit() {
      @Override
      public Image applyTo(Image current) {
        return replaceInputs(current, output, listed);
      }

      @Override
      public long retiredBytes() {
        return retiredBytes;
      }
    };
  }

  private Image replaceInputs(Image current, List<Layer> output, @Nullable Retired retired) {
    List<Layer> layers = new ArrayList<>(Images.layers(current));
    int at = Collections.indexOfSubList(layers, inputs);
    if (at < 0) {
      throw new IllegalStateException("the merged layers are no longer in the image");
    }
    layers.subList(at, at + inputs.size()).clear();
    boolean onlyLiveData = layers.isEmpty() && output.stream().allMatch(layer -> layer.getMerge() == 0);
    long liveBytes = onlyLiveData ? Images.rawBytes(output) : Images.liveBytes(current);
    layers.addAll(at, output);
    Image.Builder image = current.toBuilder();
    return Images.assemble(retired == null ? image.clearRetired() : image.setRetired(retired), layers,
        liveBytes);
  }
}
