package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.SlotCheckpoint;
import io.pika.node.log.RecordHeader;
import io.pika.node.log.RecordView;
import io.pika.node.log.position.Digest;
import io.pika.node.log.position.History;
import io.pika.node.log.position.Position;
import io.pika.node.log.position.SlotSummary;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Checkpoints;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that records continue their slots without a gap, and tracks each slot's position, digest, history and key count. */
public final class RecordChain {
  private static final SlotSummary EMPTY = new SlotSummary(Position.NONE, Digest.NONE, History.NONE, 0);

  private final Map<Integer, SlotCheckpoint> start = new TreeMap<>();
  private final Map<Integer, SlotSummary> advanced = new HashMap<>();
  private long timeMs;

  public RecordChain(List<SlotCheckpoint> checkpoints) {
    checkpoints.forEach(checkpoint -> start.put(checkpoint.getSlot(), checkpoint));
  }

  /** Consumes whole records. The source says where they come from, for the error. */
  public void extend(ByteBuffer records, String source) throws StorageException {
    extendUntil(Long.MAX_VALUE, records, source);
  }

  /** Stops before the first record that is later than a time, and returns the bytes before it. */
  int extendUntil(long lastMs, ByteBuffer records, String source) throws StorageException {
    try {
      int bytes = 0;
      while (records.hasRemaining()) {
        RecordView record = new RecordView(records);
        if (record.timeMs() > lastMs) {
          break;
        }
        extend(record);
        bytes += record.header().bytes();
      }
      return bytes;
    } catch (IllegalArgumentException e) {
      throw StorageException.broken(source + " does not continue the table's stored log: " + e.getMessage());
    }
  }

  /** Throws an {@link IllegalArgumentException} if the record does not continue its slot. */
  public void extend(RecordView record) {
    RecordHeader header = record.header();
    if (header.dropsTable()) {
      throw new IllegalArgumentException("found a record that drops table " + header.table());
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
  public long timeMs() {
    return timeMs;
  }

  public List<SlotCheckpoint> checkpoints() {
    Map<Integer, SlotCheckpoint> all = new TreeMap<>(start);
    advanced.forEach((slot, summary) -> all.put(slot, Checkpoints.encode(slot, summary)));
    return List.copyOf(all.values());
  }
}
