package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.history.Digest;
import io.pika.node.history.History;
import io.pika.node.history.Position;
import io.pika.node.log.RecordHeader;
import io.pika.node.log.RecordView;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Checkpoints;
import io.pika.node.store.api.SlotSummary;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that records continue their slots without a gap, and tracks each slot's position, digest, history and key count. */
final class RecordChain {
  private static final SlotSummary EMPTY = new SlotSummary(Position.NONE, Digest.NONE, History.NONE, 0);

  private final int table;
  private final Map<Integer, SlotCheckpoint> start = new TreeMap<>();
  private final Map<Integer, SlotSummary> advanced = new HashMap<>();
  private long timeMs;

  RecordChain(int table, List<SlotCheckpoint> checkpoints) {
    this.table = table;
    checkpoints.forEach(checkpoint -> start.put(checkpoint.getSlot(), checkpoint));
  }

  /** @param source where the records come from, for the error */
  void extend(ByteBuffer records, String source) throws StorageException {
    try {
      while (records.hasRemaining()) {
        extend(new RecordView(records));
      }
    } catch (IllegalArgumentException e) {
      throw StorageException.broken(source + " does not continue the table's stored log: " + e.getMessage());
    }
  }

  private void extend(RecordView record) {
    RecordHeader header = record.header();
    if (header.table() != table || header.dropsTable()) {
      throw new IllegalArgumentException(
          "found a record of table " + header.table() + ", slot " + header.slot());
    }
    SlotSummary before = advanced.computeIfAbsent(header.slot(), this::initial);
    Position position = header.position();
    if (position.index() != before.newest().index() + 1 || position.epoch() < before.newest().epoch()) {
      throw new IllegalArgumentException(
          "slot " + header.slot() + " has record " + position + " after " + before.newest());
    }
    advanced.put(header.slot(), new SlotSummary(position, Digest.after(before.digest(), record.checksum()),
        before.history().with(position.epoch(), position.index()), record.keys()));
    timeMs = Math.max(timeMs, record.timeMs());
  }

  private SlotSummary initial(int slot) {
    SlotCheckpoint checkpoint = start.get(slot);
    return checkpoint == null ? EMPTY : Checkpoints.decode(checkpoint);
  }

  /** The latest time in the records so far. */
  long timeMs() {
    return timeMs;
  }

  List<SlotCheckpoint> checkpoints() {
    Map<Integer, SlotCheckpoint> all = new TreeMap<>(start);
    advanced.forEach((slot, summary) -> all.put(slot, Checkpoints.encode(slot, summary)));
    return List.copyOf(all.values());
  }
}
