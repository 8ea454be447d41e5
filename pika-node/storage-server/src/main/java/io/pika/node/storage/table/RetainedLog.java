package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Delta;
import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.history.Deltas;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads a table's log anywhere in its retention window, from deltas and the WAL. It pins nothing. For one read. */
public final class RetainedLog {
  private static final long STEP_BYTES = 1 << 20;

  private final StoredTable table;
  private Manifest head;

  public RetainedLog(StoredTable table) throws StorageException {
    this.table = table;
    Optional<Manifest> cached = table.cachedManifest();
    head = cached.isPresent() ? cached.get() : table.fetchManifest();
  }

  /** The log has every record after this time. */
  public long startMs() {
    return head.getHistoryFromMs();
  }

  /** A record boundary shortly before the first record after a time. Empty if that time has expired. */
  public OptionalLong seek(long timeMs) throws StorageException {
    head = table.fetchManifest();
    if (timeMs < startMs()) {
      return OptionalLong.empty();
    }
    Manifest covering = table.history.atTime(head, timeMs);
    return OptionalLong.of(covering.getDeltasList().stream().filter(delta -> delta.getTimeMs() > timeMs)
        .mapToLong(Delta::getWalStart).findFirst().orElse(covering.getWalEnd()));
  }

  /** Reads the first megabytes between two committed record boundaries. Returns false if they have expired. */
  public boolean read(long from, long to, Deltas.Records sink) throws StorageException {
    if (from >= head.getWalEnd()) {
      if (table.readWalSegment(table.log.read(from, to), sink)) {
        return true;
      }
      head = table.fetchManifest();
    }
    Manifest covering = table.history.findAtOffset(head, from).orElse(null);
    if (covering == null) {
      return false;
    }
    long end = covering.getDeltasList().stream().mapToLong(Delta::getWalEnd)
        .filter(deltaEnd -> deltaEnd >= from + STEP_BYTES)
        .findFirst().orElse(covering.getWalEnd());
    table.readRecords(covering, from, Math.min(end, to), sink);
    return true;
  }
}
