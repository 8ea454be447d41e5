package io.pika.node.compute.standby;

import io.pika.core.model.Table;
import io.pika.node.encryption.ManagerKeys;
import io.pika.node.encryption.WalRecords;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.format.Spool;
import io.pika.node.wal.WalException;
import io.pika.node.wal.WalTail;
import io.pika.node.wal.client.WalClient;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Reads a table's log from its WAL group. The WAL is trimmed right after each upload and does not wait for standbys, so the trimmed part
 * comes from a storage server.
 */
public final class RemoteLog implements CommittedLog {
  /** Beyond this, attaching again is cheaper than catching up. It also bounds the size of a record that a standby holds in memory. */
  private static final long MAX_LAG_BYTES = 64 << 20;

  /** See {@link io.pika.node.storage.client.ReadClient#uploadedRecords}. */
  public interface Uploads {
    ByteBuffer read(int table, long offset) throws StorageException;
  }

  private final WalRecords.Source source;
  private final WalTail tail;
  private final Uploads uploads;

  public RemoteLog(WalRecords.Source source, WalTail tail, Uploads uploads) {
    this.source = source;
    this.tail = tail;
    this.uploads = uploads;
  }

  /** Opens the logs of a compute node's tables. Large appends pass through temporary files in the directory. */
  public static Function<Table, CommittedLog> opener(WalClient wal, Uploads uploads, ManagerKeys keys,
      Path directory) {
    return table -> {
      int group = Objects.requireNonNull(table.serverless()).walGroup();
      return new RemoteLog(
          new WalRecords.Source(wal.group(group), table.id(), keys.forWal(table.id()),
              () -> new Spool(directory)),
          wal.tail(group), uploads);
    };
  }

  @Override
  public long end() throws StorageException {
    return source.committedEnd();
  }

  @Override
  public OptionalLong read(long offset, Sink sink) throws StorageException {
    try {
      return readRetained(offset, tail.follow(source.table(), offset), sink);
    } catch (WalException error) {
      if (error.kind() == WalException.Kind.TRIMMED) {
        return readTrimmed(offset, sink);
      }
      throw StorageException.unavailable(String.valueOf(error.getMessage()));
    }
  }

  private OptionalLong readRetained(long offset, WalTail.Chunk chunk, Sink sink) throws StorageException {
    if (chunk.end() - offset > MAX_LAG_BYTES) {
      return OptionalLong.empty();
    }
    WalRecords reader = new WalRecords(source, offset, chunk.end(), chunk.bytes());
    try (Spool records = source.spools().get()) {
      reader.next(records);
      sink.accept(records.content());
      return OptionalLong.of(chunk.end());
    } catch (StorageException error) {
      if (reader.wasTrimmed()) {
        return readTrimmed(offset, sink);
      }
      throw error;
    }
  }

  private OptionalLong readTrimmed(long offset, Sink sink) throws StorageException {
    long end = end();
    if (end - offset > MAX_LAG_BYTES) {
      return OptionalLong.empty();
    }
    ByteBuffer records;
    try {
      records = uploads.read(source.table(), offset);
    } catch (StorageException expired) {
      // If the cause is another, the attach reports it.
      return OptionalLong.empty();
    }
    sink.accept(records);
    return OptionalLong.of(end);
  }
}
