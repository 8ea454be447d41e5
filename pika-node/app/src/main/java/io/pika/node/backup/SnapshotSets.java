package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.Cut;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.node.storage.StorageException;
import io.pika.node.store.Store;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Runs the steps of a {@link Cut}, and holds its snapshots until their upload starts or the manager abandons them. Thread-safe. */
final class SnapshotSets {
  private static final long ABANDONED_MS = 60_000;
  private static final long UNFLUSHED_BYTES = 1 << 20;
  private static final int MAX_FLUSHES = 3;

  private record Held(SnapshotSet snapshots, long usedMs) {}

  private final Store store;
  private final LeaderReads reads;
  private final Map<String, Held> held = new ConcurrentHashMap<>();

  SnapshotSets(Store store, LeaderReads reads) {
    this.store = store;
    this.reads = reads;
  }

  void run(Cut cut) throws StorageException {
    switch (cut.getStep()) {
      case FLUSH -> flush(cut.getSlots());
      case SNAPSHOT -> snapshot(cut);
      case CONFIRM -> require(held.get(cut.getId())).confirm();
      case RELEASE -> release(cut.getId());
      case UNRECOGNIZED -> throw StorageException.broken("it does not know this step; upgrade it");
    }
  }

  /** A snapshot copies its slot's write buffer to the heap. Each flush leaves only what was written while it ran. */
  private void flush(SlotSet share) throws StorageException {
    for (int slot : share.getSlotsList()) {
      reads.begin(share, slot);
    }
    for (int round = 0; round < MAX_FLUSHES && bufferedBytes(share) > UNFLUSHED_BYTES; round++) {
      store.images().flush();
    }
  }

  private long bufferedBytes(SlotSet share) {
    return share.getSlotsList().stream().mapToLong(slot -> store.images().bytesToCopy(share.getTable(), slot))
        .sum();
  }

  private void snapshot(Cut cut) throws StorageException {
    if (bufferedBytes(cut.getSlots()) > Runtime.getRuntime().maxMemory() / 8) {
      flush(cut.getSlots());
    }
    SnapshotSet snapshots = new SnapshotSet(store, reads, cut.getSlots());
    if (held.putIfAbsent(cut.getId(), new Held(snapshots, store.nowMs())) != null) {
      snapshots.close();
    }
  }

  /** The caller closes the result. */
  SnapshotSet remove(String id) throws StorageException {
    return require(held.remove(id));
  }

  private static SnapshotSet require(@Nullable Held found) throws StorageException {
    if (found == null) {
      throw StorageException.unavailable("it no longer has the backup's snapshots");
    }
    return found.snapshots;
  }

  /** The upload may wait in a queue for a long time. */
  void keepAlive(String id) {
    held.computeIfPresent(id, (_, old) -> new Held(old.snapshots, store.nowMs()));
  }

  void releaseAbandoned() {
    held.forEach((id, each) -> {
      if (store.nowMs() - each.usedMs > ABANDONED_MS) {
        release(id);
      }
    });
  }

  private void release(String id) {
    Held removed = held.remove(id);
    if (removed != null) {
      removed.snapshots.close();
    }
  }
}
