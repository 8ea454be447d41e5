package io.pika.node.storage.read;

import static java.util.Objects.requireNonNull;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.table.StoredTable;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The manifests of a table's last few images, so that a read usually finds its own without I/O. Thread-safe. */
final class RecentManifests {
  private static final int MAX_MANIFESTS = 8;
  /** After this much more log, a follower looks for a newer image that shortens its tail. */
  private static final long RECHECK_BYTES = 8 << 20;

  private record Known(Manifest manifest, long usableUpTo) {}

  /** By the end of their image. */
  private final NavigableMap<Long, Known> known = new TreeMap<>();

  /** A manifest whose image ends at or before the offset. */
  Manifest at(StoredTable table, long offset) throws StorageException {
    Manifest found = ifKnown(table, offset);
    return found != null ? found : lookUp(table, offset);
  }

  /** The same without I/O, or null. */
  @Nullable
  Manifest ifKnown(StoredTable table, long offset) {
    table.cachedManifest().ifPresent(newest -> add(newest, newest.getWalEnd()));
    Known found = floor(offset);
    return found != null && offset <= found.usableUpTo() ? found.manifest() : null;
  }

  /** Also checks the manifest against the WAL. */
  Manifest lookUp(StoredTable table, long offset) throws StorageException {
    Manifest manifest = table.manifestAt(offset);
    add(manifest, offset + RECHECK_BYTES);
    return manifest;
  }

  private synchronized @Nullable Known floor(long offset) {
    Map.Entry<Long, Known> entry = known.floorEntry(offset);
    return entry == null ? null : entry.getValue();
  }

  private synchronized void add(Manifest manifest, long usableUpTo) {
    long imageEnd = manifest.getImage().getWalEnd();
    if (known.size() == MAX_MANIFESTS && !known.containsKey(imageEnd)) {
      // The oldest stays: it is the one that a long snapshot reads.
      known.remove(requireNonNull(known.higherKey(known.firstKey())));
    }
    known.merge(imageEnd, new Known(manifest, usableUpTo), (old, added) -> new Known(
        old.manifest().getNumber() > manifest.getNumber() ? old.manifest() : manifest,
        Math.max(old.usableUpTo(), usableUpTo)));
  }

  synchronized void clear() {
    known.clear();
  }
}
