package io.pika.node.storage.table;

import io.pika.core.rpc.StorageProto.Manifest;
import io.pika.node.encryption.EncryptedAppend;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.cache.BlockStore;
import io.pika.node.storage.format.Spool;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.nio.ByteBuffer;

/** One table's part of the WAL. */
final class TableLog {
  private static final int SEGMENT_BYTES = 4 << 20;

  private final Wal wal;
  private final int table;
  private final BlockStore blocks;

  TableLog(Wal wal, int table, BlockStore blocks) {
    this.blocks = blocks;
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

    /** Copies the next few megabytes. It ends at a record boundary, and inside an encrypted append only at the reader's end. */
    void next(Spool out) throws StorageException {
      ByteBuffer header = ByteBuffer.allocate(EncryptedAppend.HEADER_BYTES);
      while (hasNext() && out.size() < SEGMENT_BYTES) {
        long start = offset;
        if (start + header.capacity() > end) {
          throw invalidRecord(start);
        }
        for (header.clear(); header.hasRemaining();) {
          header.put(take(header.remaining()));
        }
        long recordEnd = start + Integer.BYTES + header.flip().getInt(0);
        if (recordEnd < offset || recordEnd > end) {
          throw invalidRecord(start);
        }
        EncryptedAppend.Span append = EncryptedAppend.span(header);
        if (append == null) {
          out.write(header);
          copyUntil(recordEnd, out);
        } else {
          decrypt(start, header, append, out);
        }
      }
    }

    /** Decrypts the whole append around the record whose header was just read, and copies it from that record on. */
    private void decrypt(long record, ByteBuffer header, EncryptedAppend.Span append, Spool out)
        throws StorageException {
      long start = record - append.distance();
      long appendEnd = start + append.bytes();
      if (start < 0 || appendEnd < offset || (appendEnd > end && appendEnd > extent().end())) {
        throw invalidRecord(record);
      }
      try (Spool stored = blocks.newSpool()) {
        if (start == record) {
          stored.write(header);
        } else {
          offset = start;
          fetched = ByteBuffer.allocate(0);
        }
        copyUntil(appendEnd, stored);
        String name = "the WAL record at offset " + start;
        offset = Math.min(offset, end);
        if (start == record && offset == appendEnd) {
          EncryptedAppend.decrypt(stored.content(), blocks.keys(), name, out::write);
          return;
        }
        try (Spool plain = blocks.newSpool()) {
          EncryptedAppend.decrypt(stored.content(), blocks.keys(), name, plain::write);
          out.write(plain.content().slice(append.distance(), (int) (offset - record)));
        }
      }
    }

    private void copyUntil(long to, Spool out) throws StorageException {
      while (offset < to) {
        out.write(take((int) (to - offset)));
      }
    }

    private static StorageException invalidRecord(long at) {
      return StorageException.broken("the WAL has no valid record at offset " + at);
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
