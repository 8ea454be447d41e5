package io.pika.node.backup;

import io.pika.core.rpc.BackupProto.Segment;
import io.pika.core.rpc.BackupProto.SlotSet;
import io.pika.core.rpc.StorageProto.BlockRef;
import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.log.LogCursor;
import io.pika.node.log.LogSearch;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.RecordView;
import io.pika.node.log.position.Digest;
import io.pika.node.log.position.History;
import io.pika.node.log.position.SlotPosition;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Block;
import io.pika.node.storage.format.Checkpoints;
import io.pika.node.storage.format.Spool;
import io.pika.node.store.Store;
import io.pika.node.store.transfer.ReplicaApplier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Uploads the records that follow an archive from the node log. It works from the archive's checkpoints alone, so a new leader can
 * continue. Comparing digests proves that the archive is a prefix of the slot. Thread-safe.
 */
final class LogArchiver {
  private static final int DELTA_BYTES = 4 << 20;
  /** The first round comes when the slowest node has uploaded its image. */
  private static final Duration IMAGE_HOLD = Duration.ofHours(1);
  private static final Duration ROUND_HOLD = Duration.ofMinutes(10);

  private final Store store;
  private final BlockStore blocks;
  private final LeaderReads reads;
  private final Map<BackupPrefix, Long> holdDeadlinesMs = new HashMap<>();

  LogArchiver(Store store, BlockStore blocks, LeaderReads reads) {
    this.store = store;
    this.blocks = blocks;
    this.reads = reads;
  }

  /** Keeps the log from now on, for an image that is about to be taken. */
  synchronized void holdLog(BackupPrefix backup) {
    if (!holdDeadlinesMs.containsKey(backup)) {
      hold(backup, store.log().endPosition(), IMAGE_HOLD);
    }
  }

  private synchronized void hold(BackupPrefix backup, long position, Duration duration) {
    holdDeadlinesMs.put(backup, store.nowMs() + duration.toMillis());
    store.log().hold(backup, position);
  }

  synchronized void releaseExpiredHolds() {
    Map.copyOf(holdDeadlinesMs).forEach((backup, deadlineMs) -> {
      if (deadlineMs < store.nowMs()) {
        holdDeadlinesMs.remove(backup);
        store.log().hold(backup, Long.MAX_VALUE);
      }
    });
  }

  /** The result has the checkpoints of the slots that changed. */
  Segment upload(SlotSet share, List<SlotCheckpoint> archived, BackupPrefix prefix, Progress progress)
      throws StorageException, GapException {
    // Another record may still get the current millisecond.
    Segment.Builder segment = Segment.newBuilder().setUntilMs(store.nowMs() - 1);
    long logEnd = store.log().endPosition();
    Map<Slot, Tail> tails = tails(share, archived);
    if (tails.isEmpty()) {
      hold(prefix, logEnd, ROUND_HOLD);
      return segment.build();
    }
    reads.sync();
    try {
      long start = findStart(tails);
      hold(prefix, Math.min(start, logEnd), ROUND_HOLD);
      segment.addAllDeltas(uploadDeltas(share.getTable(), start, tails, prefix, progress));
    } catch (LogCursor.GoneException | IOException e) {
      throw new GapException("the node log cannot be read: " + e.getMessage());
    }
    for (Tail tail : tails.values()) {
      segment.addSlots(tail.finish());
    }
    return segment.build();
  }

  private Map<Slot, Tail> tails(SlotSet share, List<SlotCheckpoint> archived)
      throws StorageException, GapException {
    Map<Integer, SlotCheckpoint> starts = BackupImages.bySlot(archived);
    Map<Slot, Tail> tails = new HashMap<>();
    ReplicaApplier replicas = new ReplicaApplier(store);
    for (int number : share.getSlotsList()) {
      Slot slot = new Slot(share.getTable(), number);
      LeaderReads.Ticket ticket = reads.begin(share, number);
      Tail tail = new Tail(number, starts.getOrDefault(number, SlotCheckpoint.getDefaultInstance()),
          replicas.position(slot));
      reads.confirm(ticket, tail.end.logEnd());
      if (tail.index < tail.end.newest().index()) {
        tails.put(slot, tail);
      } else {
        tail.finish();
      }
    }
    return tails;
  }

  private long findStart(Map<Slot, Tail> tails) throws IOException, LogCursor.GoneException, GapException {
    Map<Slot, LogSearch.Wanted> wanted = new HashMap<>();
    tails
        .forEach((slot, tail) -> wanted.put(slot, new LogSearch.Wanted(tail.index + 1, tail.end.logStart())));
    LogSearch.Found found = LogSearch.find(store.log(), wanted);
    if (!found.gone().isEmpty()) {
      throw new GapException("the node log lacks records of slot " + found.gone().iterator().next().slot());
    }
    return found.position();
  }

  private List<BlockRef> uploadDeltas(int table, long start, Map<Slot, Tail> tails, BackupPrefix prefix,
      Progress progress)
      throws IOException, LogCursor.GoneException, StorageException {
    long end = tails.values().stream().mapToLong(tail -> tail.end.logEnd()).max().orElseThrow();
    List<BlockRef> deltas = new ArrayList<>();
    try (LogCursor cursor = new LogCursor(store.log(), start)) {
      while (cursor.position() < end) {
        try (Spool records = blocks.newSpool()) {
          while (cursor.position() < end && records.size() < DELTA_BYTES) {
            progress.checkNotCancelled();
            collect(Objects.requireNonNull(cursor.next()), cursor.position(), tails, records);
          }
          if (records.size() > 0) {
            deltas.add(BackupImages.upload(blocks.encryptingFor(table), Block.DELTA, records.content(),
                prefix.newArchiveObject("delta")));
          }
        }
      }
    }
    return deltas;
  }

  private static void collect(ByteBuffer frame, long position, Map<Slot, Tail> tails, Spool out) {
    while (frame.hasRemaining()) {
      int offset = frame.position();
      RecordView record = new RecordView(frame);
      Tail tail = tails.get(new Slot(record.header().table(), record.header().slot()));
      if (tail != null && tail.accept(record, position)) {
        out.write(frame.slice(offset, record.header().bytes()));
      }
    }
  }

  /** Follows one slot from the archive's end to its committed position. */
  private static final class Tail {
    private final int slot;
    private final SlotPosition end;
    private long index;
    private long digest;
    private long keys;

    Tail(int slot, SlotCheckpoint start, SlotPosition end) {
      this.slot = slot;
      this.end = end;
      index = start.getIndex();
      digest = start.getDigest();
    }

    boolean accept(RecordView record, long position) {
      if (position <= end.logStart() || position > end.logEnd()
          || record.header().position().index() != index + 1) {
        return false;
      }
      index++;
      digest = Digest.after(digest, record.checksum());
      keys = record.keys();
      return true;
    }

    SlotCheckpoint finish() throws GapException {
      if (index != end.newest().index() || digest != end.digest()) {
        throw new GapException("slot " + slot + " has diverged from the archive");
      }
      return Checkpoints.encode(slot,
          new SlotSummary(end.newest(), digest, History.since(end.newest()), keys));
    }
  }
}
