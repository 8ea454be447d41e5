package io.pika.node.log;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Collects the records of log frames that are committed together. A frame can hold records of several tables and groups. One thread. */
public final class RecordBatch {
  private final int maxReusedBytes;
  /** Grows on demand, so that a quiet log keeps a small one. */
  private ByteBuffer reusable = ByteBuffer.allocate(0);
  private ByteBuffer records = reusable;

  /** Selects the records of a frame. */
  public interface Filter {
    boolean accepts(RecordHeader record) throws IOException;
  }

  /** A batch may exceed the given size, but its buffer is then not reused. */
  public RecordBatch(int maxReusedBytes) {
    this.maxReusedBytes = maxReusedBytes;
  }

  /** Adds all records of a frame, and consumes it. */
  public void add(ByteBuffer frame) {
    reserve(frame.remaining());
    records.put(frame);
  }

  /** Adds the accepted records of a frame, and consumes it. */
  public void add(ByteBuffer frame, Filter filter) throws IOException {
    while (frame.hasRemaining()) {
      RecordHeader header = RecordHeader.peek(frame);
      if (filter.accepts(header)) {
        reserve(header.bytes());
        records.put(bytes(), frame, frame.position(), header.bytes()).position(bytes() + header.bytes());
      }
      frame.position(frame.position() + header.bytes());
    }
  }

  /** Makes room for this many more bytes in one step. */
  public void reserve(int bytes) {
    if (records.remaining() >= bytes) {
      return;
    }
    int needed = bytes() + bytes;
    int doubled = needed <= maxReusedBytes ? Math.min(maxReusedBytes, 2 * records.capacity()) : 2 * bytes();
    records = ByteBuffer.allocate(Math.max(needed, doubled)).put(records.flip());
    if (records.capacity() <= maxReusedBytes) {
      reusable = records;
    }
  }

  public int bytes() {
    return records.position();
  }

  /** Starts a batch, which invalidates the result of the last {@link #finish}. */
  public void start() {
    records = reusable.clear();
  }

  /** Returns the records. Only {@link #start} may follow. */
  public ByteBuffer finish() {
    ByteBuffer batch = records.flip();
    // An idle shipper must not keep an oversized buffer alive.
    records = reusable;
    return batch;
  }
}
