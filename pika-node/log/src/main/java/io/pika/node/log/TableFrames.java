package io.pika.node.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The frames of the node log that hold one table's records, for a reader that ships them. Thread-safe. */
public final class TableFrames implements AutoCloseable {
  /**
   * A frame that the reader has not taken yet.
   *
   * @param recordBytes of this table's records in it
   * @param records these records; null if they must be read from the log's files
   */
  public record Ref(long position, long end, int recordBytes, @Nullable ByteBuffer records) {}

  /** Tells each followed table of its frames. */
  public static final class Index {
    /** Of all tables. A backlog beyond it, as during an outage of the WAL, goes to the files. */
    static final long MAX_MEMORY_BYTES = 8 << 20;
    static final int MAX_MEMORY_FRAME_BYTES = 256 << 10;

    private final Map<Integer, TableFrames> followed = new ConcurrentHashMap<>();
    private final List<TableFrames> inFrame = new ArrayList<>();
    private final AtomicLong memoryBytes = new AtomicLong();

    /** Starts at the end of the log. Nobody may write to the table meanwhile. */
    public TableFrames follow(int table, long logEnd) {
      TableFrames frames = new TableFrames(this, table, logEnd);
      followed.put(table, frames);
      return frames;
    }

    /** Whether the next frame can be handed to its readers in memory, and need not be written. */
    boolean hasMemoryFor(RecordBuffer buffer) {
      return buffer.size() <= MAX_MEMORY_FRAME_BYTES && !followed.isEmpty()
          && memoryBytes.get() + buffer.size() <= MAX_MEMORY_BYTES;
    }

    /** Called under the log's append lock, like the next method. */
    void written(RecordBuffer buffer, long position, long end) {
      count(buffer);
      inFrame.forEach(frames -> frames.add(position, end, null));
      inFrame.clear();
    }

    /** A hot path. */
    void keep(RecordBuffer buffer, long position, long end) {
      count(buffer);
      inFrame.forEach(frames -> frames.add(position, end, frames.copyFrom(buffer.records())));
      inFrame.clear();
    }

    private void count(RecordBuffer buffer) {
      if (followed.isEmpty()) {
        return;
      }
      for (ByteBuffer records = buffer.records(); records.hasRemaining();) {
        RecordHeader header = RecordHeader.peek(records);
        TableFrames frames = followed.get(header.table());
        if (frames != null) {
          if (frames.bytesInFrame == 0) {
            inFrame.add(frames);
          }
          frames.bytesInFrame += header.bytes();
        }
        records.position(records.position() + header.bytes());
      }
    }
  }

  private final Index index;
  private final int table;
  /** Bounded by the writer's limit on {@link #unshippedBytes}. */
  private final Queue<Ref> unread = new ConcurrentLinkedQueue<>();
  private final LogSignal signal = new LogSignal();
  private final AtomicLong loggedBytes = new AtomicLong();
  private final AtomicLong shippedBytes = new AtomicLong();
  private volatile long endPosition;
  private volatile long awaitedBytes;
  private volatile Runnable reader = () -> {};
  /** Guarded by the log's append lock. */
  private int bytesInFrame;
  /** This table's part of the index's memory. Guarded by the monitor, like the next field. */
  private long memoryBytes;
  private boolean closed;

  private TableFrames(Index index, int table, long logEnd) {
    this.index = index;
    this.table = table;
    this.endPosition = logEnd;
  }

  private ByteBuffer copyFrom(ByteBuffer records) {
    ByteBuffer own = ByteBuffer.allocate(bytesInFrame);
    if (bytesInFrame == records.remaining()) {
      own.put(records);
    }
    while (own.hasRemaining()) {
      RecordHeader header = RecordHeader.peek(records);
      if (header.table() == table) {
        own.put(records.slice(records.position(), header.bytes()));
      }
      records.position(records.position() + header.bytes());
    }
    charge(bytesInFrame);
    return own.flip();
  }

  private synchronized void charge(long bytes) {
    if (!closed) {
      memoryBytes += bytes;
      index.memoryBytes.addAndGet(bytes);
    }
  }

  private void add(long position, long end, @Nullable ByteBuffer records) {
    loggedBytes.addAndGet(bytesInFrame);
    unread.add(new Ref(position, end, bytesInFrame, records));
    bytesInFrame = 0;
    endPosition = end;
    if (unshippedBytes() >= awaitedBytes) {
      signal.tell();
    }
    wakeReader();
  }

  /** The reader has no thread that waits. It is told of each frame under the log's append lock, and must not block. */
  public void setReader(Runnable wake) {
    reader = wake;
  }

  public void wakeReader() {
    reader.run();
  }

  public @Nullable Ref peek() {
    return unread.peek();
  }

  /** Returns when that many bytes are unshipped, or after the time. Frames that do not reach the amount wake nobody. */
  public void awaitUnshipped(long bytes, long nanos) throws InterruptedException {
    awaitedBytes = bytes;
    try {
      signal.await(() -> unshippedBytes() >= bytes, nanos);
    } finally {
      awaitedBytes = 0;
    }
  }

  /** Takes the oldest unread frame. */
  public @Nullable Ref poll() {
    Ref next = unread.poll();
    if (next != null && next.records != null) {
      charge(-next.recordBytes);
    }
    return next;
  }

  /** The end of the table's last frame; at first, where the log ended. */
  public long endPosition() {
    return endPosition;
  }

  public long loggedBytes() {
    return loggedBytes.get();
  }

  public void shipped(int bytes) {
    shippedBytes.addAndGet(bytes);
  }

  public long unshippedBytes() {
    long shipped = shippedBytes.get();
    return loggedBytes.get() - shipped;
  }

  @Override
  public synchronized void close() {
    index.followed.remove(table, this);
    charge(-memoryBytes);
    closed = true;
  }
}
