package io.pika.node.storage.history;

import io.pika.core.rpc.HistoryProto.StoredState;
import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Layer;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.CopyName;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.image.Images;
import io.pika.node.storage.tree.PackTree;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** What a manifest holds: its objects and its totals. */
public final class ManifestContents {
  private static final int MAX_CHECKED_PAGES = 2;

  private ManifestContents() {}

  /** The keys of all packs and deltas that the manifest reaches, under any prefix. */
  public static NavigableSet<String> objects(BlockStore blocks, Manifest manifest) throws StorageException {
    return new TreeSet<>(minSizes(blocks, manifest).keySet());
  }

  /** The same objects, each with a lower bound of its size. */
  static NavigableMap<String, Long> minSizes(BlockStore blocks, Manifest manifest) throws StorageException {
    NavigableMap<String, Long> sizes = new TreeMap<>(Images.objects(blocks, manifest.getImage()));
    manifest.getDeltasList().stream().map(Delta::getBlock)
        .forEach(block -> sizes.put(block.getObject(), block.getOffset() + block.getLength()));
    return sizes;
  }

  /** Like {@link #objects}, without those of partitioned layers. So it does not grow with the table. */
  static NavigableSet<String> unpartitionedObjects(BlockStore blocks, Manifest manifest)
      throws StorageException {
    NavigableSet<String> objects = new TreeSet<>(Images.objects(blocks,
        Images.layers(manifest.getImage()).stream().filter(layer -> !PackTree.isPartitioned(layer)).toList())
        .keySet());
    manifest.getDeltasList().forEach(delta -> objects.add(delta.getBlock().getObject()));
    return objects;
  }

  static List<Layer> partitionedLayers(Manifest manifest) {
    return manifest.getImage().getLayersList().stream().filter(PackTree::isPartitioned).toList();
  }

  /** Data with a lower number is in this manifest or an earlier one, or will never be published. */
  public static long settledBelow(Manifest manifest) {
    return manifest.getStagingFrom() > 0 ? manifest.getStagingFrom() : manifest.getNumber() + 1;
  }

  /** Checks that every object exists. */
  public static void checkAll(BlockStore blocks, Manifest manifest) throws StorageException {
    checkExist(blocks, objects(blocks, manifest));
  }

  /** Checks that the deltas and the unpartitioned layers are whole, and that the oldest partitioned layer has its first pack. */
  public static void checkRecent(BlockStore blocks, Manifest manifest) throws StorageException {
    checkExist(blocks, unpartitionedObjects(blocks, manifest));
    checkExist(blocks, oldestPack(blocks, manifest));
  }

  /** A lifecycle rule would remove it first. */
  private static Set<String> oldestPack(BlockStore blocks, Manifest manifest) throws StorageException {
    List<Layer> layers = partitionedLayers(manifest);
    return layers.isEmpty()
        ? Set.of()
        : Set.of(PackTree.of(blocks, layers.getLast()).firstPacks(1).getFirst().getBlock().getObject());
  }

  /** Checks that objects exist: all of a small table, and the oldest of a large one, which a lifecycle rule would remove first. */
  public static void spotCheck(BlockStore blocks, Manifest manifest) throws StorageException {
    Set<String> oldest = oldestPack(blocks, manifest);
    NavigableSet<String> unseen = oldest.isEmpty() ? objects(blocks, manifest) : new TreeSet<>(oldest);

    for (int page = 0; page < MAX_CHECKED_PAGES && !unseen.isEmpty(); page++) {
      String first = unseen.first();
      String justBefore = first.substring(0, first.length() - 1);
      blocks.listKeys(ObjectName.prefixOf(first) + ObjectName.DATA, justBefore, Listing.PAGE_KEYS)
          .forEach(unseen::remove);
      if (unseen.contains(first)) {
        checkExist(blocks, Set.of(first));
        unseen.remove(first);
      }
    }
  }

  /** Checks that each of these packs and deltas, or a standby's copy of it, is in the store. */
  static void checkExist(BlockStore blocks, Set<String> objects) throws StorageException {
    NavigableSet<String> missing = missing(blocks, objects);
    if (!missing.isEmpty()) {
      throw missingError(blocks, missing.first());
    }
  }

  private static StorageException missingError(BlockStore blocks, String object) {
    return StorageException.broken("object " + object + " is missing from object store " + blocks.location());
  }

  /** Those of the packs and deltas that have neither an original nor a copy in the store. */
  static NavigableSet<String> missing(BlockStore blocks, Set<String> objects) throws StorageException {
    NavigableSet<String> missing = new TreeSet<>(objects);
    removeListed(blocks, missing, UnaryOperator.identity(), Optional::of);
    removeCopied(blocks, missing, _ -> true);
    return missing;
  }

  static void removeCopied(BlockStore blocks, NavigableSet<String> objects, Predicate<CopyName> counts)
      throws StorageException {
    removeListed(blocks, objects, CopyName::stem,
        key -> CopyName.parse(key).filter(counts).map(CopyName::original));
  }

  /** Lists one directory of each owner. Each page starts at the first of the objects that no page has passed. */
  private static void removeListed(BlockStore blocks, NavigableSet<String> objects,
      UnaryOperator<String> keyStart,
      Function<String, Optional<String>> objectOfKey) throws StorageException {
    String after = "";
    for (String object : List.copyOf(objects)) {
      String start = keyStart.apply(object);
      String directory = start.substring(0, start.lastIndexOf('/') + 1);
      while (objects.contains(object) && after.compareTo(start + Character.MAX_VALUE) < 0) {
        String justBefore = start.substring(0, start.length() - 1);
        List<String> keys = blocks.listKeys(directory, after.compareTo(justBefore) > 0 ? after : justBefore,
            Listing.PAGE_KEYS);
        keys.forEach(key -> objectOfKey.apply(key).ifPresent(objects::remove));
        after = keys.size() < Listing.PAGE_KEYS ? directory + Character.MAX_VALUE : keys.getLast();
      }
    }
  }

  /**
   * For a replicated bucket, where a manifest can precede its objects: the head up to its first missing delta or, if it lacks a pack, an
   * archived manifest from just before that pack. The slot checkpoints are still those of the whole manifest.
   */
  public static Manifest arrived(BlockStore blocks, String prefix, Manifest head) throws StorageException {
    Manifests manifests = new Manifests(blocks, prefix);
    try {
      return withoutMissingDeltas(blocks, prefix, head);
    } catch (StorageException incomplete) {
      if (incomplete.kind() == StorageException.Kind.BROKEN) {
        for (ArchivedManifest archived : manifests.archivedSinceFold(head).reversed()) {
          try {
            return withoutMissingDeltas(blocks, prefix, manifests.read(archived));
          } catch (StorageException e) {
            incomplete.addSuppressed(e);
          }
        }
      }
      throw incomplete;
    }
  }

  /** A branch needs all the deltas that it has inherited: without them it would show a state from before it existed. */
  private static Manifest withoutMissingDeltas(BlockStore blocks, String prefix, Manifest manifest)
      throws StorageException {
    NavigableSet<String> missing = missing(blocks, objects(blocks, manifest));
    for (String key : missing) {
      if (!key.endsWith(".delta") || !key.startsWith(prefix)) {
        throw missingError(blocks, key);
      }
    }
    Image image = manifest.getImage();
    Manifest.Builder cut = manifest.toBuilder().clearDeltas().setWalEnd(image.getWalEnd())
        .setTimeMs(image.getTimeMs());
    manifest.getDeltasList().stream().takeWhile(delta -> !missing.contains(delta.getBlock().getObject()))
        .forEach(delta -> cut.addDeltas(delta).setWalEnd(delta.getWalEnd()).setTimeMs(delta.getTimeMs()));
    return missing.isEmpty() ? manifest : cut.build();
  }

  public static long highestEpoch(Manifest manifest) {
    return manifest.getSlotsList().stream().mapToLong(SlotCheckpoint::getEpoch).max().orElse(0);
  }

  /** The size of the manifest's objects, including those that it shares with other tables. */
  public static long storedBytes(Manifest manifest) {
    return Images.storedBytes(manifest.getImage())
        + manifest.getDeltasList().stream().mapToLong(delta -> delta.getBlock().getLength()).sum();
  }

  /** The size of the archived manifests that the head retains, and of the objects that only they reach. */
  public static long historyBytes(Manifest head) {
    return Math.max(0, head.getRetiredBytes() - head.getExpiredBytes());
  }

  /** An estimate of the part of {@link #storedBytes} that is overwritten or deleted. Deltas count as live until they are folded. */
  public static long garbageBytes(Manifest manifest) {
    Image image = manifest.getImage();
    long storedBytes = Images.storedBytes(image);
    long usedBytes = storedBytes - Images.layers(image).stream().mapToLong(Layer::getUnusedBytes).sum();
    double liveShare = Math.min(1, (double) Images.liveBytes(image) / Math.max(1, image.getRawBytes()));
    return storedBytes - Math.round(Math.max(0, usedBytes) * liveShare);
  }

  public static StoredState summarize(Manifest manifest) {
    return StoredState.newBuilder().setSlotCount(manifest.getSlotCount())
        .setKeys(manifest.getSlotsList().stream().mapToLong(SlotCheckpoint::getKeys).sum())
        .setBytes(storedBytes(manifest)).setHistoryBytes(historyBytes(manifest))
        .setGarbageBytes(garbageBytes(manifest))
        .setHistoryLimitedMs(manifest.getHistoryLimited() ? manifest.getHistoryFromMs() : 0)
        .setTimeMs(manifest.getTimeMs()).setWalEnd(manifest.getWalEnd())
        .setEpoch(highestEpoch(manifest)).setOriginPrefix(manifest.getOriginPrefix())
        .setOriginTimeMs(manifest.getOriginTimeMs()).build();
  }
}
