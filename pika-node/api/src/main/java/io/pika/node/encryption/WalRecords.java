package io.pika.node.encryption;

import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Spool;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/** Reassembles and decrypts whole records from WAL reads that end anywhere. */
public final class WalRecords {
  private static final int SEGMENT_BYTES = 4 << 20;

  public record Source(Wal wal, int table, DecryptionKeys keys, Supplier<Spool> spools) {
    public long committedEnd() throws StorageException {
      try {
        return wal.extent(table).end();
      } catch (WalException e) {
        throw StorageException.of(e);
      }
    }
  }

  private final Source source;
  private final long end;
  private long offset;
  private boolean trimmed;
  private ByteBuffer fetched;

  /**
   * Reads between two committed record boundaries.
   *
   * @param fetched the first bytes, if the caller has them already
   */
  public WalRecords(Source source, long from, long to, ByteBuffer fetched) {
    this.source = source;
    this.fetched = fetched;
    offset = from;
    end = to;
  }

  public long offset() {
    return offset;
  }

  /** Whether {@link #next} failed because the records have moved to the object store. */
  public boolean wasTrimmed() {
    return trimmed;
  }

  public boolean hasNext() {
    return offset < end;
  }

  /** Copies the next few megabytes. It ends at a record boundary, and inside an encrypted append only at the reader's end. */
  public void next(Spool out) throws StorageException {
    ByteBuffer header = ByteBuffer.allocate(EncryptedAppend.HEADER_BYTES);
    out.expect(Math.min(end - offset, SEGMENT_BYTES));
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
    if (start < 0 || appendEnd < offset || (appendEnd > end && appendEnd > source.committedEnd())) {
      throw invalidRecord(record);
    }
    try (Spool stored = source.spools.get()) {
      stored.expect(append.bytes());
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
        EncryptedAppend.decrypt(stored.content(), source.keys, name, out::write);
        return;
      }
      try (Spool plain = source.spools.get()) {
        EncryptedAppend.decrypt(stored.content(), source.keys, name, plain::write);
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
        fetched = source.wal.read(source.table, offset);
      } catch (WalException e) {
        trimmed = e.kind() == WalException.Kind.TRIMMED;
        throw StorageException.of(e);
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
