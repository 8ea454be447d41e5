package io.pika.node.wal.state;

import io.pika.core.rpc.WalWriter;
import io.pika.node.log.RecordHeader;
import io.pika.node.log.position.Digest;
import io.pika.node.wal.Wal;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Checks that an append's records continue their slots, and computes the new slot ends. Takes the bytes in pieces of any size. */
final class AppendCheck {
  /** A record without effects; see {@link io.pika.node.log.RecordBuffer}. */
  private static final int HEADER_BYTES = 42;

  private final int table;
  private final @Nullable WalWriter writer;
  private final Map<Integer, Wal.SlotEnd> before;
  private final SortedMap<Integer, Wal.SlotEnd> after = new TreeMap<>();
  private final byte[] header = new byte[HEADER_BYTES];
  private final CRC32C checksum = new CRC32C();
  private @Nullable RecordHeader current;
  /** Bytes still to come of the header, or of the effects once {@link #current} is known. */
  private int missing = HEADER_BYTES;
  private long digest = Digest.NONE;
  private boolean malformed;
  private @Nullable String error;

  /** @param writer null for records that are already in the log, which any writer may have appended */
  AppendCheck(int table, @Nullable WalWriter writer, Map<Integer, Wal.SlotEnd> before) {
    this.table = table;
    this.writer = writer;
    this.before = before;
  }

  /** The buffer is not changed. */
  void feed(ByteBuffer bytes) {
    for (int at = bytes.position(); at < bytes.limit() && !malformed;) {
      int length = Math.min(missing, bytes.limit() - at);
      if (current == null) {
        bytes.get(at, header, HEADER_BYTES - missing, length);
      } else {
        checksum.update(bytes.slice(at, length));
      }
      at += length;
      missing -= length;
      if (missing == 0 && current == null) {
        beginRecord();
      }
      if (missing == 0 && current != null) {
        endRecord(current);
      }
    }
  }

  private void beginRecord() {
    current = RecordHeader.peek(ByteBuffer.wrap(header));
    malformed = current.bytes() < HEADER_BYTES;
    missing = current.bytes() - HEADER_BYTES;
    checksum.reset();
    checksum.update(header, Integer.BYTES, HEADER_BYTES - Integer.BYTES);
  }

  private void endRecord(RecordHeader record) {
    current = null;
    missing = HEADER_BYTES;
    int crc = (int) checksum.getValue();
    digest = Digest.after(digest, crc);
    if (error != null) {
      return;
    }
    int slot = record.slot();
    Wal.SlotEnd end = after.get(slot);
    if (end == null) {
      end = before.getOrDefault(slot, new Wal.SlotEnd(slot, 0, Digest.NONE));
    }
    if (record.table() != table || !isClaimed(record)) {
      error = "record " + record.position() + " of table " + record.table() + ", slot " + slot
          + " is outside the writer's claim";
    } else if (record.position().index() != end.index() + 1) {
      error = "slot " + slot + " ends at index " + end.index() + ", but the next record has index "
          + record.position().index();
    } else {
      after.put(slot, new Wal.SlotEnd(slot, end.index() + 1, Digest.after(end.digest(), crc)));
    }
  }

  private boolean isClaimed(RecordHeader record) {
    return writer == null || (record.slot() >= writer.getFromSlot() && record.slot() <= writer.getToSlot()
        && record.position().epoch() == writer.getEpoch());
  }

  boolean isOf(WalWriter other) {
    return other.equals(writer);
  }

  /** The bytes so far end on a record boundary. */
  boolean isWhole() {
    return current == null && missing == HEADER_BYTES;
  }

  /** Over all records, valid or not. Identifies a repeated append. */
  long digest() {
    return digest;
  }

  /** Null if the records may be committed. */
  @Nullable
  String error() {
    return isWhole() ? error : "the append does not consist of whole records";
  }

  SortedMap<Integer, Wal.SlotEnd> ends() {
    return after;
  }
}
