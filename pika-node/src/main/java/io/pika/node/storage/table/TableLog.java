package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Spool;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.nio.ByteBuffer;

/** One table's part of the WAL. */
final class TableLog {
  private static final int SEGMENT_BYTES = 4 << 20;

  private final Wal wal;
  private final int table;

  TableLog(Wal wal, int table) {
    this.wal = wal;
    this.table = table;
  }

  Wal.Extent extent() throws StorageException {
    try {
      return wal.extent(table);
    } catch (WalException e) {
      throw translate(e);
    }
  }

  void trim(long offset) throws StorageException {
    try {
      wal.trim(table, offset);
    } catch (WalException e) {
      throw translate(e);
    }
  }

  /** Makes the log of a new table start where its manifest ends. */
  void seed(Manifest manifest) throws StorageException {
    try {
      wal.seed(table, manifest.getWalEnd(),
          manifest.getSlotsList().stream().filter(slot -> slot.getIndex() > 0)
              .map(slot -> new Wal.SlotEnd(slot.getSlot(), slot.getIndex(), slot.getDigest())).toList());
    } catch (WalException e) {
      throw e.kind() == WalException.Kind.OUT_OF_ORDER
          ? StorageException.broken(String.valueOf(e.getMessage()))
          : translate(e);
    }
  }

  /** Both offsets are committed record boundaries. */
  Reader read(long from, long to) {
    return new Reader(from, to);
  }

  /** Even a trimmed offset passes: the previous storage server has published a manifest that the next attempt finds. */
  private static StorageException translate(WalException e) {
    return StorageException.unavailable(String.valueOf(e.getMessage()));
  }

  /** Reassembles whole records from reads that end anywhere. */
  final class Reader {
    private final long end;
    private long offset;
    private boolean trimmed;
    private ByteBuffer fetched = ByteBuffer.allocate(0);

    private Reader(long from, long to) {
      offset = from;
      end = to;
    }

    long offset() {
      return offset;
    }

    /** Whether {@link #next} failed because the records have moved to the object store. */
    boolean wasTrimmed() {
      return trimmed;
    }

    boolean hasNext() {
      return offset < end;
    }

    /** Copies the next few megabytes, ending at a record boundary. */
    void next(Spool out) throws StorageException {
      ByteBuffer prefix = ByteBuffer.allocate(Integer.BYTES);
      while (hasNext() && out.size() < SEGMENT_BYTES) {
        for (prefix.clear(); prefix.hasRemaining();) {
          prefix.put(take(prefix.remaining()));
        }
        int length = prefix.getInt(0);
        long recordEnd = offset + length;
        if (length < 0 || recordEnd > end) {
          throw StorageException.broken("the WAL has no valid record at offset " + (offset - Integer.BYTES));
        }
        out.writeInt(length);
        while (offset < recordEnd) {
          out.write(take((int) (recordEnd - offset)));
        }
      }
    }

    private ByteBuffer take(int maxBytes) throws StorageException {
      if (!fetched.hasRemaining()) {
        try {
          fetched = wal.read(table, offset);
        } catch (WalException e) {
          trimmed = e.kind() == WalException.Kind.TRIMMED;
          throw translate(e);
        }
        if (!fetched.hasRemaining()) {
          throw StorageException.unavailable("the WAL server has not caught up to offset " + end);
        }
      }
      ByteBuffer piece = fetched.slice(fetched.position(), Math.min(maxBytes, fetched.remaining()));
      fetched.position(fetched.position() + piece.limit());
      offset += piece.limit();
      return piece;
    }
  }
}
