package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.node.storage.StorageException;
import io.pika.node.store.SlotImage;
import io.pika.node.store.Store;
import io.pika.node.store.transaction.TransactionGate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One leader's part of a consistent cut: a snapshot of each of its slots. Transactions pause from before the first snapshot until all
 * leaders have theirs. A step that these snapshots lack therefore cannot have caused one that another leader's contain. Thread-safe.
 */
final class SnapshotSet implements AutoCloseable {
  private final LeaderReads reads;
  private final TransactionGate.Pause pause;
  private final List<LeaderReads.Ticket> tickets = new ArrayList<>();
  private final SortedMap<Integer, SlotImage> images = new TreeMap<>();
  private final long logPosition;
  private final long timeMs;
  private volatile boolean confirmed;

  SnapshotSet(Store store, LeaderReads reads, SlotSet share) throws StorageException {
    this.reads = reads;
    pause = store.transactionGate().pause(share.getTable(), share.getSlotsList(),
        EnumSet.allOf(TransactionGate.Step.class));
    try {
      for (int slot : share.getSlotsList()) {
        tickets.add(reads.begin(share, slot));
        SlotImage image = store.images().take(share.getTable(), slot);
        if (image.summary().newest().index() > 0) {
          images.put(slot, image);
        } else {
          image.close();
        }
      }
    } catch (StorageException | RuntimeException | Error failure) {
      close();
      throw failure;
    }
    logPosition = store.log().endPosition();
    timeMs = store.nowMs();
  }

  /** Resumes transactions. Fails if one may have advanced since the snapshots, here or under a new leader. */
  void confirm() throws StorageException {
    pause.end();
    if (pause.isBroken()) {
      throw StorageException.unavailable(
          "the leaders did not take their snapshots within " + TransactionGate.MAX_PAUSE_MS + " ms");
    }
    for (LeaderReads.Ticket ticket : tickets) {
      reads.confirm(ticket, logPosition);
    }
    confirmed = true;
  }

  /** By slot, without the slots that were never written. */
  SortedMap<Integer, SlotImage> images() throws StorageException {
    if (!confirmed) {
      throw StorageException.unavailable("its snapshots are not confirmed");
    }
    return images;
  }

  /** Of the last snapshot. */
  long timeMs() {
    return timeMs;
  }

  @Override
  public void close() {
    pause.end();
    images.values().forEach(SlotImage::close);
  }
}
