package io.pika.node.storage.history;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The objects that may have become garbage with some consecutive manifests.
 *
 * @param retired the deltas that they list, and what the next images have retired
 * @param listFrom with {@code listTo}, the numbers of the data that was written meanwhile, some of which may never have been published
 */
record Candidates(Set<String> retired, long listFrom, long listTo) {
  /** Empty if a manifest is missing or damaged, or does not say what it has retired. */
  static Optional<Candidates> of(Manifests manifests, List<ArchivedManifest> expired, ArchivedManifest next)
      throws StorageException {
    Optional<Manifest> read = read(manifests, next);
    return read.isEmpty() ? Optional.empty() : of(manifests, expired, read.get());
  }

  static Optional<Candidates> of(Manifests manifests, List<ArchivedManifest> expired, Manifest next)
      throws StorageException {
    Set<String> retired = new HashSet<>();
    Manifest later = next;
    for (ArchivedManifest archived : expired.reversed()) {
      Manifest manifest = read(manifests, archived).orElse(null);
      if (manifest == null || !later.getImage().hasRetired()) {
        return Optional.empty();
      }
      retired.addAll(later.getImage().getRetired().getObjectsList());
      manifest.getDeltasList().forEach(delta -> retired.add(delta.getBlock().getObject()));
      later = manifest;
    }
    return Optional.of(new Candidates(retired, later.getImage().getRetired().getListFrom(),
        ManifestContents.settledBelow(next)));
  }

  private static Optional<Manifest> read(Manifests manifests, ArchivedManifest archived)
      throws StorageException {
    try {
      return manifests.find(archived);
    } catch (StorageException e) {
      if (e.kind() != StorageException.Kind.BROKEN) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
