package io.pika.node.storage.history;

import io.pika.core.rpc.HistoryProto.StoredState;
import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.CopyName;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.image.Images;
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

  /** Checks that every object exists. */
  public static void checkAll(BlockStore blocks, Manifest manifest) throws StorageException {
    checkExist(blocks, objects(blocks, manifest));
  }

  /** Checks that objects exist: all of a small table, and the oldest of a large one, which a lifecycle rule would remove first. */
  public static void spotCheck(BlockStore blocks, Manifest manifest) throws StorageException {
    NavigableSet<String> unseen = objects(blocks, manifest);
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

  /** Lists one directory of each owner, only from the first of its objects to the last. */
  private static void removeListed(BlockStore blocks, NavigableSet<String> objects,
      UnaryOperator<String> keyStart,
      Function<String, Optional<String>> objectOfKey) throws StorageException {
    for (String owner : objects.stream().map(ObjectName::prefixOf).distinct().toList()) {
      String first = keyStart.apply(objects.tailSet(owner, true).getFirst());
      String last = objects.headSet(owner + Character.MAX_VALUE, true).getLast();
      String end = keyStart.apply(last) + Character.MAX_VALUE;
      Listing keys = new Listing(blocks, first.substring(0, first.lastIndexOf('/') + 1),
          first.substring(0, first.length() - 1));
      for (String key = ""; key.compareTo(end) < 0 && keys.hasNext();) {
        key = keys.next();
        objectOfKey.apply(key).ifPresent(objects::remove);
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

  public static StoredState summarize(Manifest manifest) {
    return StoredState.newBuilder().setSlotCount(manifest.getSlotCount())
        .setKeys(manifest.getSlotsList().stream().mapToLong(SlotCheckpoint::getKeys).sum())
        .setBytes(storedBytes(manifest)).setHistoryBytes(historyBytes(manifest))
        .setTimeMs(manifest.getTimeMs()).setWalEnd(manifest.getWalEnd())
        .setEpoch(highestEpoch(manifest)).setOriginPrefix(manifest.getOriginPrefix())
        .setOriginTimeMs(manifest.getOriginTimeMs()).build();
  }
}
