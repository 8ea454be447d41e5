package io.pika.node.storage.history;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.CopyName;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.image.Cancellation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects that neither a retained manifest nor a reference reaches. It acts only on decisions that are in the object store: a
 * published {@code history_from}, a tombstone or, if the store refuses those writes, deleted manifests. It examines a bounded number of
 * names at a time. Each call returns true when nothing is left to do. One thread at a time.
 */
public final class GarbageCollector {
  static final String TOMBSTONE_DIRECTORY = "dropped/";

  private static final Logger LOG = LoggerFactory.getLogger(GarbageCollector.class);
  private static final int BATCH_OBJECTS = 1000;
  private static final int BATCH_MANIFESTS = 32;
  /** Only a sweep finds a pack that a paused server has uploaded after the collection of its number. */
  private static final int MANIFESTS_PER_SWEEP = 65_536;
  /** A drop takes turns with the uploads of other tables. */
  private static final int MAX_REQUESTS_PER_DROP = 128;
  /** How many single deletes a full batch counts as. */
  private static final int BATCH_WEIGHT = 32;

  /** Removes the objects that must stay from a set. */
  private interface Filter {
    void removeFrom(Set<String> objects) throws StorageException;
  }

  private final BlockStore blocks;
  private final References references;
  private final Cancellation cancellation;
  private int deletesLeft;

  public GarbageCollector(BlockStore blocks) {
    this(blocks, () -> {});
  }

  public GarbageCollector(BlockStore blocks, Cancellation cancellation) {
    this.blocks = blocks;
    this.references = new References(blocks);
    this.cancellation = cancellation;
  }

  /**
   * Deletes the history that the head has given up, and what crashed uploads left in that time. In a table with partitioned layers it
   * examines only what was written or retired then, so its cost does not grow with the table.
   */
  public boolean collect(String prefix, Manifest head) throws StorageException {
    deletesLeft = Integer.MAX_VALUE;
    Manifests manifests = new Manifests(blocks, prefix);
    Manifest oldest = manifests.oldestRetained(head);
    List<ArchivedManifest> expired = ManifestContents.partitionedLayers(oldest).isEmpty()
        ? List.of()
        : expired(manifests, head);
    if (expired.isEmpty()
        || expired.getFirst().number() / MANIFESTS_PER_SWEEP != oldest.getNumber() / MANIFESTS_PER_SWEEP) {
      return sweepLive(prefix, head, oldest);
    }
    ReachableObjects live = new ReachableObjects(blocks, manifests, oldest);
    // What follows the last one of a full page is not known yet.
    int count = Math.min(expired.size(), Listing.PAGE_KEYS - 1);
    for (int from = 0; from < count; from += BATCH_MANIFESTS) {
      int to = Math.min(count, from + BATCH_MANIFESTS);
      Optional<Candidates> candidates = to < expired.size()
          ? Candidates.of(manifests, expired.subList(from, to), expired.get(to))
          : Candidates.of(manifests, expired.subList(from, to), oldest);
      if (candidates.isEmpty()) {
        return sweepLive(prefix, head, oldest);
      }
      long settledBelow = ManifestContents.settledBelow(oldest);
      if (!deleteData(prefix, candidates.get().listFrom(), Math.min(settledBelow, candidates.get().listTo()),
          live::removeFrom)
          || !deleteUnused(prefix, candidates.get().retired().stream()
              .filter(key -> key.startsWith(prefix) && isSettled(prefix, key, settledBelow)).toList(),
              live::removeFrom)
          || !releaseLinks(prefix, live.owners())) {
        return false;
      }
      deleteExpired(prefix, expired.subList(from, to));
    }
    return count == expired.size();
  }

  /** Like {@link #collect}, but examines all the table's objects. */
  public boolean sweep(String prefix, Manifest head) throws StorageException {
    deletesLeft = Integer.MAX_VALUE;
    return sweepLive(prefix, head);
  }

  /** Deletes a table. Objects that others share stay, with a tombstone that makes the last of them finish the job. */
  public boolean drop(String prefix) throws StorageException {
    if (blocks.listKeys(prefix, "", 1).isEmpty()) {
      return true;
    }
    deletesLeft = MAX_REQUESTS_PER_DROP;
    try {
      references.put(tombstone(prefix), prefix, List.of());
    } catch (StorageException refused) {
      // The store may be full. The descriptors and the head go first, which also hides the table from recoveries and branches.
      boolean done = sweepDropped(prefix);
      if (done && !blocks.listKeys(prefix, "", 1).isEmpty() && !new Manifests(blocks, prefix).isDropped()) {
        throw refused; // without a tombstone, nobody would delete the shared objects later
      }
      return done;
    }
    return sweepDropped(prefix);
  }

  private static String tombstone(String prefix) {
    return prefix + TOMBSTONE_DIRECTORY + "tombstone";
  }

  /** An object never returns to a table, so an older one is reachable only if the oldest retained manifest reaches it. */
  private boolean sweepLive(String prefix, Manifest head) throws StorageException {
    return sweepLive(prefix, head, new Manifests(blocks, prefix).oldestRetained(head));
  }

  private boolean sweepLive(String prefix, Manifest head, Manifest oldest) throws StorageException {
    Manifests manifests = new Manifests(blocks, prefix);
    ReachableObjects live = new ReachableObjects(blocks, manifests, oldest);
    if (!deleteData(prefix, 0, ManifestContents.settledBelow(oldest), live::removeFrom)
        || !releaseLinks(prefix, live.owners())) {
      return false;
    }
    deleteExpired(prefix, expired(manifests, head));
    return true;
  }

  private static List<ArchivedManifest> expired(Manifests manifests, Manifest head) throws StorageException {
    return manifests.oldestArchived().stream().filter(archived -> archived.number() < head.getHistoryFrom())
        .toList();
  }

  /** These go last: after a crash they show that a collection is unfinished. */
  private void deleteExpired(String prefix, List<ArchivedManifest> expired) throws StorageException {
    blocks.deleteAll(expired.stream().map(archived -> archived.key(prefix)).toList());
  }

  private boolean sweepDropped(String prefix) throws StorageException {
    for (String directory : List.of(Descriptors.DIRECTORY, ObjectName.MANIFESTS, ArchivedManifest.DIRECTORY,
        Catalog.RECOVERED_DIRECTORY)) {
      Listing keys = new Listing(blocks, prefix + directory);
      while (keys.hasNext()) {
        if (!delete(keys.next())) {
          return false;
        }
      }
    }
    // Asked first, because whoever releases the last reference later needs the tombstone to finish the job.
    boolean shared = references.exist(prefix);
    return deleteUnshared(prefix) && releaseLinks(prefix, Set.of())
        && (shared || references.exist(prefix) || delete(tombstone(prefix)));
  }

  private boolean deleteUnshared(String prefix) throws StorageException {
    try {
      return deleteData(prefix, 0, Long.MAX_VALUE, _ -> {}) && deleteCopies(prefix);
    } catch (StorageException e) {
      if (e.kind() != StorageException.Kind.BROKEN || !references.exist(prefix)) {
        throw e;
      }
      // The key of a shared layer may have been destroyed.
      LOG.warn("Objects under {} stay until its branches are dropped: {}", prefix, e.getMessage());
      return true;
    }
  }

  /** They are listed before the references, which a standby writes first. In a replica, a reference may not have arrived yet. */
  private boolean deleteCopies(String prefix) throws StorageException {
    for (Listing keys = new Listing(blocks, prefix + CopyName.DIRECTORY); !blocks.isReplica()
        && keys.hasNext();) {
      List<CopyName> copies = keys.take(BATCH_OBJECTS).stream().flatMap(key -> CopyName.parse(key).stream())
          .toList();
      Set<String> unused = copies.stream().map(CopyName::original)
          .collect(Collectors.toCollection(HashSet::new));
      if (!references.removeShared(prefix, unused, _ -> true)
          || !deleteInBatch(
              copies.stream().filter(copy -> unused.contains(copy.original())).map(CopyName::key).toList())) {
        return false;
      }
    }
    return true;
  }

  /** Lists the data whose numbers are in [from, to). */
  private boolean deleteData(String prefix, long from, long to, Filter live) throws StorageException {
    Listing keys = new Listing(blocks, prefix + ObjectName.DATA,
        from == 0 ? "" : ObjectName.dataFrom(prefix, from));
    List<String> batch = new ArrayList<>();
    while (keys.hasNext()) {
      ObjectName name = ObjectName.parse(prefix, keys.next()).orElse(null);
      if (name != null && name.number() >= to) {
        break;
      }
      if (name != null) {
        batch.add(name.key());
      }
      if (batch.size() == BATCH_OBJECTS) {
        if (!deleteUnused(prefix, batch, live)) {
          return false;
        }
        batch.clear();
      }
    }
    return deleteUnused(prefix, batch, live);
  }

  private static boolean isSettled(String prefix, String key, long settledBelow) {
    return ObjectName.parse(prefix, key).filter(name -> name.number() < settledBelow).isPresent();
  }

  private boolean deleteUnused(String prefix, List<String> candidates, Filter live) throws StorageException {
    cancellation.check();
    Set<String> garbage = new TreeSet<>(candidates);
    live.removeFrom(garbage);
    return references.removeShared(prefix, garbage, _ -> true) && deleteInBatch(List.copyOf(garbage));
  }

  private boolean deleteInBatch(List<String> garbage) throws StorageException {
    for (List<String> batch : garbage.stream().gather(Gatherers.windowFixed(BATCH_OBJECTS)).toList()) {
      if (deletesLeft <= 0) {
        return false;
      }
      deletesLeft -= Math.min(batch.size(), BATCH_WEIGHT);
      blocks.deleteAll(batch);
    }
    return true;
  }

  /** A tree's pages and packs can have different owners, and the packs are protected only through the pages. So such links go together. */
  private boolean releaseLinks(String holder, Set<String> ownersInUse) throws StorageException {
    List<References.Link> links = references.links(holder);
    boolean needsTrees = links.stream()
        .anyMatch(link -> link.hasTrees() && ownersInUse.contains(link.ownerPrefix()));
    for (References.Link link : links) {
      if (!ownersInUse.contains(link.ownerPrefix()) && !(needsTrees && link.hasTrees())) {
        // Not counted, because each call repeats it for every ancestor until the link is gone.
        blocks.delete(link.reference());
        if (!sweepReleased(holder, link) || !delete(link.key())) {
          return false;
        }
      }
    }
    return true;
  }

  /** A standby leaves its primary's objects to the replication, because a reference that protects them may not have arrived yet. */
  private boolean sweepReleased(String holder, References.Link link) throws StorageException {
    String owner = link.ownerPrefix();
    ObjectCopies copies = new ObjectCopies(blocks, holder);
    if (!copies.isForeign(owner)) {
      return sweepOwner(owner, link.manifest());
    }
    List<String> unused = copies.unused(owner).orElse(null);
    return unused != null && deleteInBatch(unused)
        && (blocks.isReplica() || sweepOwner(owner, link.manifest()));
  }

  /** The owner may be suspended or dropped, so whoever releases its objects also deletes them. While it retains the
   * manifest that was shared, its collections have kept nothing for the holder. */
  private boolean sweepOwner(String prefix, long sharedManifest) throws StorageException {
    Manifests manifests = new Manifests(blocks, prefix);
    try {
      if (manifests.isDropped()) {
        return sweepDropped(prefix);
      }
      Optional<Manifest> head = manifests.newest();
      return head.isEmpty() || (sharedManifest > 0 && !manifests.precedesHistory(sharedManifest))
          || sweepLive(prefix, head.get());
    } catch (StorageException e) {
      if (e.kind() != StorageException.Kind.BROKEN) {
        throw e;
      }
      // Damage to a parent must not block the drop of its branch.
      LOG.warn("Unused objects may remain under {}: {}", prefix, e.getMessage());
      return true;
    }
  }

  private boolean delete(String key) throws StorageException {
    if (deletesLeft <= 0) {
      return false;
    }
    deletesLeft--;
    blocks.delete(key);
    return true;
  }
}
