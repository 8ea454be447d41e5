package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.history.ManifestContents;
import java.util.NavigableSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Extends a table's chain of manifests. One thread at a time.
 *
 * <p>Manifest n + 1 is derived from manifest n and written put-if-absent, so of two servers only one extends the chain, and a server that
 * finds a higher generation stops. Because old manifests are deleted, a paused server could win a number a second time. A manifest
 * therefore counts only after a listing shows that it is the newest, and that its predecessor exists. Manifests are
 * deleted oldest first, so the predecessor check holds even if the listing is not atomic.
 */
final class ManifestPublisher {
  private final StoredTable table;
  private final long id = UUID.randomUUID().getLeastSignificantBits();
  private @Nullable Manifest confirmed;
  private long newestForeign;
  private long archiveVersion;
  /** The last manifest that this publisher has published, and whose predecessors it has deleted. */
  private long onlyManifest;

  ManifestPublisher(StoredTable table) {
    this.table = table;
  }

  /** The manifest to build on. The WAL may be trimmed up to it. */
  Manifest current() throws StorageException {
    if (confirmed == null) {
      Manifest manifest = table.fetchManifest();
      checkGeneration(manifest);
      if (manifest.getPublisher() != id && manifest.getNumber() != newestForeign) {
        newestForeign = manifest.getNumber();
        archiveVersion++;
      }
      checkObjects(manifest);
      confirmed = manifest;
    }
    return confirmed;
  }

  void checkGeneration(Manifest head) throws StorageException {
    if (head.getGeneration() > table.storage.generation()) {
      throw StorageException.unavailable(
          "another storage server has taken over: manifest " + table.manifestKey(head.getNumber())
              + " has generation " + head.getGeneration() + ", this server has "
              + table.storage.generation());
    }
  }

  /** Whether another process has published since then. It may have deleted whatever this one uploaded and has not published. */
  boolean wasInterruptedSince(long number) {
    return newestForeign > number;
  }

  boolean isOpen() { return confirmed != null; }

  /** The next use starts from the object store again. */
  void reset() {
    confirmed = null;
  }

  /** Must precede a manifest with another image. */
  void archive(Manifest current) throws StorageException {
    table.checkNotRetired();
    table.history.archive(current);
    archiveVersion++;
  }

  /** Changes whenever the archive may have grown. */
  long archiveVersion() {
    return archiveVersion;
  }

  /** Publishes a changed copy of {@link #current} as the table's next manifest. */
  void publish(Manifest.Builder draft) throws StorageException {
    table.checkNotRetired();
    reset();
    long previous = draft.getNumber();
    Manifest manifest = draft.setNumber(previous + 1).setGeneration(table.storage.generation())
        .setPublisher(id).build();
    if (!table.blocks.putManifest(table.manifestKey(manifest.getNumber()), manifest)) {
      throw conflict(manifest);
    }
    // After anything but this publisher's own success, older manifests may be left to delete.
    NavigableSet<Long> numbers = table.history.numbersFrom(previous == onlyManifest ? previous : 0);
    if (numbers.isEmpty() || numbers.last() != manifest.getNumber()) {
      throw conflict(manifest);
    }
    if (previous > 0 && !numbers.contains(previous)) {
      checkObjects(manifest);
      throw conflict(manifest);
    }
    confirmed = manifest;
    table.manifests.offer(table.storage, manifest);
    for (long superseded : numbers.headSet(manifest.getNumber())) {
      table.blocks.delete(table.manifestKey(superseded));
    }
    onlyManifest = manifest.getNumber();
    table.history.noteHead(onlyManifest);
  }

  private void checkObjects(Manifest manifest) throws StorageException {
    try {
      ManifestContents.spotCheck(table.blocks, manifest);
    } catch (StorageException e) {
      throw table.diagnose(e, manifest.getNumber());
    }
  }

  private StorageException conflict(Manifest manifest) {
    return StorageException.unavailable(
        "manifest " + table.manifestKey(manifest.getNumber()) + " conflicts with a concurrent write");
  }
}
