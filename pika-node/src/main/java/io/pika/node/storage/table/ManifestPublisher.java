package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.ObjectName;
import io.pika.node.storage.image.Images;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Extends a table's chain of manifests. One thread at a time.
 *
 * <p>Manifest n + 1 is derived from manifest n and written put-if-absent, so of two servers only one extends the chain, and a server that
 * finds a higher generation stops. Because old manifests are deleted, a paused server could win a number a second time. A manifest
 * therefore counts only after a listing shows that it is the newest, and that its predecessor and all its objects exist. Manifests are
 * deleted oldest first, so the predecessor check holds even if the listing is not atomic.
 */
final class ManifestPublisher {
  private final StoredTable table;
  private final long id = UUID.randomUUID().getLeastSignificantBits();
  private @Nullable Manifest confirmed;
  private long newestForeign;

  ManifestPublisher(StoredTable table) {
    this.table = table;
  }

  /** The manifest to build on. The WAL may be trimmed up to it. */
  Manifest current() throws StorageException {
    if (confirmed == null) {
      Manifest manifest = table.fetchManifest();
      if (manifest.getGeneration() > table.storage.generation()) {
        throw StorageException.unavailable(
            "another storage server has taken over: manifest " + table.manifestKey(manifest.getNumber())
                + " has generation " + manifest.getGeneration() + ", this server has "
                + table.storage.generation());
      }
      if (manifest.getPublisher() != id) {
        newestForeign = manifest.getNumber();
      }
      unreferenced(manifest, table.list());
      confirmed = manifest;
    }
    return confirmed;
  }

  /** Whether another process has published since then. It may have deleted whatever this one uploaded and has not published. */
  boolean wasInterruptedSince(Manifest manifest) {
    return newestForeign > manifest.getNumber();
  }

  boolean isOpen() { return confirmed != null; }

  /** The next use starts from the object store again. */
  void reset() {
    confirmed = null;
  }

  /**
   * Publishes the table's next manifest.
   *
   * @param draft a changed copy of {@link #current}
   * @return the objects that no later manifest can refer to, except through a fold that this process is running
   */
  List<ObjectName> publish(Manifest.Builder draft) throws StorageException {
    table.checkNotRetired();
    reset();
    long previous = draft.getNumber();
    Manifest manifest = draft.setNumber(previous + 1).setGeneration(table.storage.generation())
        .setPublisher(id).build();
    if (!table.blocks.putManifest(table.manifestKey(manifest.getNumber()), manifest)) {
      throw conflict(manifest);
    }
    List<ObjectName> garbage = unreferenced(manifest, table.list());
    if (previous > 0 && garbage.stream().noneMatch(name -> name.isManifest() && name.number() == previous)) {
      throw conflict(manifest);
    }
    confirmed = manifest;
    table.manifests.offer(table.storage, manifest);
    return garbage;
  }

  /** Fails unless the listing shows the manifest to be the newest and complete. */
  private List<ObjectName> unreferenced(Manifest manifest, List<ObjectName> listing) throws StorageException {
    if (StoredTable.newestNumber(listing) != manifest.getNumber()) {
      throw conflict(manifest);
    }
    TreeSet<String> unseen = new TreeSet<>();
    try {
      unseen.addAll(Images.objects(table.blocks, manifest.getImage()).keySet());
    } catch (StorageException e) {
      throw table.diagnose(e, manifest.getNumber());
    }
    manifest.getDeltasList().forEach(delta -> unseen.add(delta.getBlock().getObject()));
    List<ObjectName> garbage = new ArrayList<>();
    for (ObjectName name : listing) {
      // Data with a higher number is being written for a later manifest.
      boolean superseded = name.isManifest()
          ? name.number() < manifest.getNumber()
          : name.number() <= manifest.getNumber();
      if (!unseen.remove(name.key()) && superseded) {
        garbage.add(name);
      }
    }
    if (!unseen.isEmpty()) {
      throw StorageException
          .broken("object " + unseen.first() + " is missing from object store " + table.blocks.location());
    }
    return garbage;
  }

  private StorageException conflict(Manifest manifest) {
    return StorageException.unavailable(
        "manifest " + table.manifestKey(manifest.getNumber()) + " conflicts with a concurrent write");
  }
}
