package io.pika.node.storage.server;

import com.google.protobuf.UnsafeByteOperations;
import io.pika.core.rpc.ReadsProto.ReadEnd;
import io.pika.core.rpc.ReadsProto.ReadHeader;
import io.pika.core.rpc.ReadsProto.ReadOperation;
import io.pika.core.rpc.ReadsProto.ReadReply;
import io.pika.node.storage.StorageException;
import io.pika.node.storage.TableReads;
import io.pika.node.storage.read.RowSink;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Writes rows in the encoding of reads.proto, and enforces the limits of a read. */
final class RowEncoder implements RowSink {
  private static final int REPLY_BYTES = 256 << 10;
  /** A slow read returns what it has, well before the client's deadline. */
  private static final long TIME_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ReadHeader header;
  private final ReadStream stream;
  private final long startedNanos = System.nanoTime();
  private final ByteBuffer number = ByteBuffer.allocate(Integer.BYTES);
  private ByteBuffer buffer = ByteBuffer.allocate(1024);
  private int rows;
  private long bytes;

  RowEncoder(ReadHeader header, ReadStream stream) {
    this.header = header;
    this.stream = stream;
  }

  @Override
  public int maxValueBytes() {
    return header.getMaxValueBytes();
  }

  @Override
  public void add(ByteBuffer key, ByteBuffer value, int valueLength) throws StorageException {
    int keyBytes = header.getOperation() == ReadOperation.READ_GET ? 0 : key.limit();
    int valueBytes = Math.min(valueLength, maxValueBytes());
    rows++;
    bytes += (long) key.limit() + valueBytes;
    writeInt(valueLength);
    writeInt(keyBytes);
    write(key, keyBytes);
    write(value, valueBytes);
  }

  @Override
  public void addAbsent() throws StorageException {
    rows++;
    writeInt(-1);
  }

  /** Adds the result of a get. */
  void add(TableReads.@Nullable Row row) throws StorageException {
    if (row == null) {
      addAbsent();
    } else if (row.isReady()) {
      add(ByteBuffer.wrap(row.key()), ByteBuffer.wrap(row.value()), row.valueLength());
    } else {
      rows++;
      writeInt(row.valueLength());
    }
  }

  @Override
  public boolean isEmpty() { return rows == 0; }

  @Override
  public boolean isFull() {
    return rows > 0 && (rows >= header.getMaxEntries() || bytes >= header.getEnoughBytes()
        || System.nanoTime() - startedNanos > TIME_SLICE_NANOS);
  }

  private void writeInt(int value) throws StorageException {
    write(number.putInt(0, value), Integer.BYTES);
  }

  private void write(ByteBuffer source, int length) throws StorageException {
    for (int at = 0; at < length;) {
      if (!buffer.hasRemaining()) {
        makeRoom();
      }
      int count = Math.min(length - at, buffer.remaining());
      buffer.put(buffer.position(), source, at, count).position(buffer.position() + count);
      at += count;
    }
  }

  private void makeRoom() throws StorageException {
    if (buffer.capacity() < REPLY_BYTES) {
      buffer = ByteBuffer.allocate(4 * buffer.capacity()).put(buffer.flip());
    } else {
      stream.send(reply().build());
      buffer = ByteBuffer.allocate(REPLY_BYTES);
    }
  }

  private ReadReply.Builder reply() {
    return ReadReply.newBuilder()
        .setRows(UnsafeByteOperations.unsafeWrap(buffer.array(), 0, buffer.position()));
  }

  /** The last message, which the caller sends. */
  ReadReply finish(ReadEnd.Builder end) {
    return reply().setEnd(end.setReusable(true)).build();
  }
}
