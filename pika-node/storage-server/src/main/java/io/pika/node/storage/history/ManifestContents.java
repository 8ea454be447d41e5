package io.pika.node.storage.history;

import io.pika.core.rpc.HistoryProto.StoredState;
import io.pika.core.rpc.StorageProto.Image;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.image.Images;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** What a manifest holds: its objects and its totals. */
public final class ManifestContents {
  private static final int MAX_CHECKED_PAGES = 2;

  private ManifestContents() {}

  /** The keys of all packs and deltas that the manifest reaches, under any prefix. */
  public static NavigableSet<String> objects(BlockStore blocks, Manifest manifest) throws StorageException {
    NavigableSet<String> objects = new TreeSet<>(Images.objects(blocks, manifest.getImage()).keySet());
    manifest.getDeltasList().forEach(delta -> objects.add(delta.getBlock().getObject()));
    return objects;
  }

  /** Checks that objects exist: all of a small table, and the oldest of a large one, which a lifecycle rule would remove first. */
  public static void spotCheck(BlockStore blocks, Manifest manifest) throws StorageException {
    check(blocks, manifest, MAX_CHECKED_PAGES);
  }

  /** Checks that every object exists, with one listing for each prefix and each thousand objects under it. */
  public static void checkAll(BlockStore blocks, Manifest manifest) throws StorageException {
    check(blocks, manifest, Integer.MAX_VALUE);
  }

  private static void check(BlockStore blocks, Manifest manifest, int maxPages) throws StorageException {
    NavigableSet<String> unseen = objects(blocks, manifest);
    for (int page = 0; page < maxPages && !unseen.isEmpty(); page++) {
      String first = unseen.first();
      String justBefore = first.substring(0, first.length() - 1);
      blocks.listKeys(ObjectName.prefixOf(first) + ObjectName.DATA, justBefore, Listing.PAGE_KEYS)
          .forEach(unseen::remove);
      if (unseen.contains(first)) {
        throw StorageException
            .broken("object " + first + " is missing from object store " + blocks.location());
      }
    }
  }

  /**
   * For a replicated bucket, where a manifest can precede its objects: the manifest up to its first missing delta. Its slot checkpoints are
   * still those of the whole. Fails if a pack is missing.
   */
  public static Manifest arrived(BlockStore blocks, Manifest manifest) throws StorageException {
    NavigableSet<String> missing = objects(blocks, manifest);
    for (String owner : missing.stream().map(ObjectName::prefixOf).distinct().toList()) {
      String first = missing.tailSet(owner, true).getFirst();
      String last = missing.headSet(owner + Character.MAX_VALUE, true).getLast();
      Listing keys = new Listing(blocks, owner + ObjectName.DATA, first.substring(0, first.length() - 1));
      for (String key = ""; key.compareTo(last) < 0 && keys.hasNext();) {
        key = keys.next();
        missing.remove(key);
      }
    }
    Optional<String> pack = missing.stream().filter(key -> !key.endsWith(".delta")).findFirst();
    if (pack.isPresent()) {
      throw StorageException
          .broken("object " + pack.get() + " is missing from object store " + blocks.location());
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
