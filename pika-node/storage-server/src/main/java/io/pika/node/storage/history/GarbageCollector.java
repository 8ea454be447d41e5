package io.pika.node.storage.history;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.cache.CopyName;
import io.pika.node.storage.format.ObjectName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects that neither a retained manifest nor a reference reaches. It acts only on decisions that are in the object store: a
 * published {@code history_from}, a tombstone or, if the store refuses those writes, deleted manifests. Each call deletes a bounded number
 * of objects and returns true when nothing is left to do. One thread at a time.
 */
public final class GarbageCollector {
  static final String TOMBSTONE_DIRECTORY = "dropped/";
  private static final Logger LOG = LoggerFactory.getLogger(GarbageCollector.class);
  /** Small, because the table's uploads wait meanwhile. */
  private static final int MAX_DELETES_PER_COLLECT = 64;
  private static final int MAX_DELETES_PER_DROP = 128;

  private final BlockStore blocks;
  private final References references;
  private int deletesLeft;

  public GarbageCollector(BlockStore blocks) {
    this.blocks = blocks;
    this.references = new References(blocks);
  }

  /** Deletes the history that the head has given up, and what crashed uploads left before it. */
  public boolean collect(String prefix, Manifest head) throws StorageException {
    deletesLeft = MAX_DELETES_PER_COLLECT;
    return sweepLive(prefix, head);
  }

  /** Deletes a table. Objects that others share stay, with a tombstone that makes the last of them finish the job. */
  public boolean drop(String prefix) throws StorageException {
    if (blocks.listKeys(prefix, "", 1).isEmpty()) {
      return true;
    }
    deletesLeft = MAX_DELETES_PER_DROP;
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
    Manifests manifests = new Manifests(blocks, prefix);
    Manifest oldest = manifests.oldestRetained(head);
    Set<String> live;
    try {
      live = ManifestContents.objects(blocks, oldest);
    } catch (StorageException e) {
      throw manifests.diagnose(e, oldest.getNumber());
    }
    Set<String> shared = references.sharedObjects(prefix).orElse(null);
    long settledBelow = oldest.getStagingFrom() > 0 ? oldest.getStagingFrom() : oldest.getNumber() + 1;
    return shared != null
        && deleteData(prefix, settledBelow, key -> live.contains(key) || shared.contains(key))
        && releaseLinks(prefix, live.stream().map(ObjectName::prefixOf).collect(Collectors.toSet()))
        // These go last: after a crash they show that a collection is unfinished.
        && deleteAll(
            manifests.oldestArchived().stream().filter(archived -> archived.number() < head.getHistoryFrom())
                .map(archived -> archived.key(prefix)).toList());
  }

  private boolean sweepDropped(String prefix) throws StorageException {
    for (String directory : List.of(Descriptors.DIRECTORY, ObjectName.MANIFESTS, ArchivedManifest.DIRECTORY,
        Catalog.RECOVERED_DIRECTORY)) {
      if (!deleteAll(blocks.listKeys(prefix + directory, "", deletesLeft + 1))) {
        return false;
      }
    }
    // Listed before the references, which a standby writes first. In a replica, a reference may not have arrived yet.
    List<String> copies = blocks.isReplica()
        ? List.of()
        : new Listing(blocks, prefix + CopyName.DIRECTORY).toList();
    Set<String> shared = references.sharedObjects(prefix).orElse(null);
    return shared != null && deleteData(prefix, Long.MAX_VALUE, shared::contains)
        && deleteInBatch(copies.stream().flatMap(key -> CopyName.parse(key).stream())
            .filter(copy -> !shared.contains(copy.original())).map(CopyName::key).toList())
        && releaseLinks(prefix, Set.of())
        && (!shared.isEmpty() || delete(tombstone(prefix)));
  }

  private boolean deleteData(String prefix, long belowNumber, Predicate<String> isReachable)
      throws StorageException {
    List<String> garbage = new ArrayList<>();
    for (Listing keys = new Listing(blocks, prefix + ObjectName.DATA); garbage.size() <= deletesLeft
        && keys.hasNext();) {
      ObjectName name = ObjectName.parse(prefix, keys.next()).orElse(null);
      if (name != null && name.number() >= belowNumber) {
        break;
      }
      if (name != null && !isReachable.test(name.key())) {
        garbage.add(name.key());
      }
    }
    return deleteInBatch(garbage);
  }

  private boolean deleteInBatch(List<String> garbage) throws StorageException {
    int count = Math.min(garbage.size(), deletesLeft);
    deletesLeft -= count;
    blocks.deleteAll(garbage.subList(0, count));
    return count == garbage.size();
  }

  private boolean releaseLinks(String holder, Set<String> ownersInUse) throws StorageException {
    for (References.Link link : references.links(holder)) {
      if (!ownersInUse.contains(link.ownerPrefix())) {
        // Not counted, because each call repeats it for every ancestor until the link is gone.
        blocks.delete(link.reference());
        if (!sweepReleased(holder, link.ownerPrefix()) || !delete(link.key())) {
          return false;
        }
      }
    }
    return true;
  }

  /** A standby leaves its primary's objects to the replication, because a reference that protects them may not have arrived yet. */
  private boolean sweepReleased(String holder, String owner) throws StorageException {
    ObjectCopies copies = new ObjectCopies(blocks, holder);
    if (!copies.isForeign(owner)) {
      return sweepOwner(owner);
    }
    List<String> unused = copies.unused(owner).orElse(null);
    return unused != null && deleteInBatch(unused) && (blocks.isReplica() || sweepOwner(owner));
  }

  /** The owner may be suspended or dropped, so whoever releases its objects also deletes them. */
  private boolean sweepOwner(String prefix) throws StorageException {
    Manifests manifests = new Manifests(blocks, prefix);
    try {
      if (manifests.isDropped()) {
        return sweepDropped(prefix);
      }
      Optional<Manifest> head = manifests.newest();
      return head.isEmpty() || sweepLive(prefix, head.get());
    } catch (StorageException e) {
      if (e.kind() != StorageException.Kind.BROKEN) {
        throw e;
      }
      // Damage to a parent must not block the drop of its branch.
      LOG.warn("Unused objects may remain under {}: {}", prefix, e.getMessage());
      return true;
    }
  }

  private boolean deleteAll(List<String> keys) throws StorageException {
    for (String key : keys) {
      if (!delete(key)) {
        return false;
      }
    }
    return true;
  }

  private boolean delete(String key) throws StorageException {
    if (deletesLeft == 0) {
      return false;
    }
    deletesLeft--;
    blocks.delete(key);
    return true;
  }
}
