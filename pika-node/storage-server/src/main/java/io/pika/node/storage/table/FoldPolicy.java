package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.image.LayerMerge;
import io.pika.node.storage.tree.PackTree;
import io.pika.node.storage.tree.Partitioning;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * When to fold deltas into a new layer, and which layers to merge. Filters make layers cheap to read, so merges are as late and as wide
 * as possible, which keeps write amplification low (docs/internals/storage-server.md).
 */
public enum FoldPolicy {
  /** Keeps write amplification low. */
  ACTIVE(8 << 20, 32 << 20, 32, 3, 2),
  /** An active table without recent writes has time to merge the garbage of a large image away. */
  RESTING(8 << 20, 32 << 20, 32, 3, 1.3),
  /** Keeps the next wake short and the stored size small. */
  SUSPENDED(64 << 10, 2 << 20, 8, 2, 1.3),
  /** Folds every delta, because deletes and overwrites lower the metered size only in a fold. */
  OVER_QUOTA(1, 1, 1, 3, 2),
  /** Turns deletes into free space soon, because writes are refused until then. */
  LOW_DISK(1, 1, 1, 2, 1.3);

  /** Uploads wait for the fold when the deltas reach this size. */
  public static final long MAX_TAIL_BYTES = 64 << 20;
  private static final int IMAGE_TO_TAIL_RATIO = 8;
  private static final long BUSY_BYTES_PER_MS = 1000;
  private static final int TOLERATED_WASTE_BYTES = 1 << 20;
  private static final int MIN_LAYER_LIMIT = 8;
  private static final int MAX_LAYER_LIMIT = 16;
  /** Each new key is looked up in every layer, so from here on merges gain the writer more than they take. */
  private static final int URGENT_LAYERS = 20;
  private static final long LARGE_IMAGE_BYTES = 1 << 30;
  private static final double MIN_KEPT_KEYS_AT_REST = 0.95;
  private static final int MAX_RUNNING_MERGES = 2;
  /** Above this, folds wait for the merges, which in turn stalls uploads and slows the writer. */
  static final int MAX_LAYERS = 64;

  /**
   * What the store can still take.
   *
   * @param isShared whether branches keep the table's objects, or it uses those of another
   */
  record Room(long bytes, boolean isShared) {
    /** A merge frees a partitioned layer step by step, and any other only at its end. */
    long neededFor(Layer input) {
      return PackTree.isPartitioned(input) && !isShared
          ? Math.min(input.getStoredBytes(), Partitioning.DEFAULT.stepBytes())
          : input.getStoredBytes();
    }
  }

  private final int minTailBytes;
  private final int maxTailBytes;
  private final int maxDeltas;
  private final int maxSpaceAmplification;
  private final double maxLargeSpaceAmplification;

  FoldPolicy(int minTailBytes, int maxTailBytes, int maxDeltas, int maxSpaceAmplification,
      double maxLargeSpaceAmplification) {
    this.minTailBytes = minTailBytes;
    this.maxTailBytes = maxTailBytes;
    this.maxDeltas = maxDeltas;
    this.maxSpaceAmplification = maxSpaceAmplification;
    this.maxLargeSpaceAmplification = maxLargeSpaceAmplification;
  }

  /** Whether the tail or the image has grown well beyond the point at which a fold or merge starts. */
  static boolean isFallingBehind(Manifest manifest) {
    return manifest.getWalEnd() - manifest.getImage().getWalEnd() >= (ACTIVE.maxTailBytes + MAX_TAIL_BYTES)
        / 2
        || manifest.getDeltasCount() >= 2 * ACTIVE.maxDeltas
        || Images.layers(manifest.getImage()).size() > URGENT_LAYERS;
  }

  public boolean isDue(Manifest manifest) {
    Image image = manifest.getImage();
    long tailBytes = manifest.getWalEnd() - image.getWalEnd();
    long dueBytes = isBusy(manifest, tailBytes)
        ? maxTailBytes
        : Math.clamp(Images.liveBytes(image) / IMAGE_TO_TAIL_RATIO, minTailBytes, maxTailBytes);
    return tailBytes >= dueBytes
        || manifest.getDeltasCount() >= maxDeltas
        || 2 * Images.keys(manifest.getSlotsList()) < Images.keys(image.getSlotsList())
        || hasUnfoldedDeletes(manifest);
  }

  /** Deletes make a short log, and count as garbage only after their fold. Without further writes, nothing else would start it. */
  boolean hasUnfoldedDeletes(Manifest manifest) {
    Image image = manifest.getImage();
    return (this == RESTING || this == SUSPENDED) && image.getRawBytes() >= LARGE_IMAGE_BYTES
        && Images.keys(manifest.getSlotsList()) < MIN_KEPT_KEYS_AT_REST * Images.keys(image.getSlotsList());
  }

  /**
   * A table that fills its tail within seconds gains little from a short one, and a long one saves it layers and merges. A huge record
   * is folded at once, because each read from the tail would fetch all of it.
   */
  private boolean isBusy(Manifest manifest, long tailBytes) {
    return this == ACTIVE && manifest.getDeltasCount() > 1
        && tailBytes >= BUSY_BYTES_PER_MS * (manifest.getTimeMs() - manifest.getDeltas(0).getTimeMs())
        && manifest.getDeltasList().stream()
            .allMatch(delta -> delta.getWalEnd() - delta.getWalStart() < minTailBytes);
  }

  /** The merge to start now in a store without a size limit, if any. */
  public Optional<LayerMerge> nextMerge(Image image, List<LayerMerge> running) {
    return nextMerge(image, running, Long.MAX_VALUE);
  }

  /**
   * The merge or step to start now, if any. While a long merge is under way, others work on the layers that folds have added since. The
   * newest goes first, because it is the smallest.
   *
   * @param running the jobs that were started and are not yet applied to this image
   * @param roomBytes what the store can still take; a larger merge would fail again and again, and keep smaller ones from running
   */
  public Optional<LayerMerge> nextMerge(Image image, List<LayerMerge> running, long roomBytes) {
    return nextMerge(image, running, new Room(roomBytes, false));
  }

  Optional<LayerMerge> nextMerge(Image image, List<LayerMerge> running, Room room) {
    List<Layer> layers = Images.layers(image);
    if (layers.isEmpty() || running.size() >= MAX_RUNNING_MERGES) {
      return Optional.empty();
    }
    List<LayerMerge> waiting = LayerMerge.open(image).stream()
        .filter(open -> running.stream().noneMatch(job -> job.inputs().equals(open.inputs()))).toList();
    if (running.isEmpty() && waiting.isEmpty()) {
      return firstMerge(image, room);
    }
    if (supersedesOpenMerges(image) && mayMergeAll(image, room)) {
      return running.isEmpty() ? Optional.of(new LayerMerge(image, 0, layers.size())) : Optional.empty();
    }
    int newer = Stream.concat(running.stream(), waiting.stream())
        .mapToInt(merge -> layers.indexOf(merge.inputs().getFirst())).min().orElseThrow();
    int limit = layers.size() >= MAX_LAYERS
        ? 1
        : Math.max(MIN_LAYER_LIMIT, layerLimit(image) >> (running.size() + waiting.size()));
    return newer > limit ? Optional.of(cheapestMerge(image, newer, room)) : waiting.stream().findFirst();
  }

  /** Whether merging all layers would free enough. */
  boolean hasTooMuchGarbage(Image image) {
    List<Layer> layers = Images.layers(image);
    double maxRatio = image.getRawBytes() < LARGE_IMAGE_BYTES
        ? maxSpaceAmplification
        : maxLargeSpaceAmplification;
    return (layers.size() > 1 || layers.stream().anyMatch(Layer::getHasTombstones))
        && image.getRawBytes() > maxRatio * (double) Images.liveBytes(image);
  }

  /** After a mass delete, the open merges would copy dead data. On a full disk they would never get out of the way. */
  private boolean supersedesOpenMerges(Image image) {
    List<LayerMerge> open = LayerMerge.open(image);
    List<Layer> layers = Images.layers(image);
    return !open.isEmpty() && open.getFirst().inputs().size() < layers.size()
        && (open.stream().allMatch(merge -> 2 * Images.liveBytes(image) < merge.liveBytesAtStart())
            || (this == LOW_DISK && layers.getLast().getMerge() == 0));
  }

  private boolean mayMergeAll(Image image, Room room) {
    return hasTooMuchGarbage(image)
        && (double) Images.layers(image).stream().mapToLong(room::neededFor).sum() * Images.liveBytes(image)
            / image.getRawBytes() <= (double) room.bytes();
  }

  private Optional<LayerMerge> firstMerge(Image image, Room room) {
    List<Layer> layers = Images.layers(image);
    if (mayMergeAll(image, room)) {
      return Optional.of(new LayerMerge(image, 0, layers.size()));
    }

    if (layers.size() > layerLimit(image)) {
      return Optional.of(cheapestMerge(image, layers.size(), room));
    }
    return IntStream.range(0, layers.size()).filter(at -> isSparse(layers.get(at)))
        .filter(at -> layers.get(at).getStoredBytes() - layers.get(at).getUnusedBytes() <= room.bytes())
        .mapToObj(at -> new LayerMerge(image, at, at + 1)).findFirst();
  }

  /** A layer that no merge could pass in steps, as earlier releases and restores write it. Merging it alone partitions it. */
  static Optional<LayerMerge> conversion(Image image, Partitioning sizes, long roomBytes) {
    List<Layer> layers = Images.layers(image);
    return IntStream.range(0, layers.size())
        .filter(at -> !PackTree.isPartitioned(layers.get(at)) && layers.get(at).getMerge() == 0
            && layers.get(at).getRawBytes() > 2 * sizes.stepBytes()
            && layers.get(at).getStoredBytes() <= roomBytes / 2)
        .mapToObj(at -> new LayerMerge(image, at, at + 1)).findFirst();
  }

  /** With k layers, about k * k / 2 folds fit before any byte is merged twice. */
  private static int layerLimit(Image image) {
    return Math.clamp((long) Math.sqrt((double) image.getRawBytes() / ACTIVE.minTailBytes), MIN_LAYER_LIMIT,
        MAX_LAYER_LIMIT);
  }

  /** Chooses among the newest layers. Removing n layers makes room for about n * n / 2 folds, so that is weighed against the bytes. */
  private static LayerMerge cheapestMerge(Image image, int newest, Room room) {
    List<Layer> layers = Images.layers(image);
    double lowestCost = Double.MAX_VALUE;
    int bestFrom = 0;
    int bestLast = 1;
    for (int from = 0; from < newest; from++) {
      double bytes = layers.get(from).getRawBytes();
      long storedBytes = room.neededFor(layers.get(from));
      for (int last = from + 1; last < newest; last++) {
        bytes += layers.get(last).getRawBytes();
        storedBytes += room.neededFor(layers.get(last));
        double cost = bytes / ((last - from) * (last - from));
        if (cost < lowestCost && storedBytes <= room.bytes()) {
          lowestCost = cost;
          bestFrom = from;
          bestLast = last;
        }
      }
    }
    return new LayerMerge(image, bestFrom, bestLast + 1);
  }

  private static boolean isSparse(Layer layer) {
    return 2 * layer.getUnusedBytes() > layer.getStoredBytes() + TOLERATED_WASTE_BYTES;
  }
}
