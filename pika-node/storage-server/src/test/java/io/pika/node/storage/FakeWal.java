package io.pika.node.storage;

import com.google.protobuf.ByteString;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** The storage server's side of a WAL group, in memory. */
final class FakeWal implements Wal {
  static final long LIMIT_BYTES = 1 << 20;

  private final Map<Integer, ByteString> logs = new TreeMap<>();
  private final Map<Integer, Long> starts = new HashMap<>();
  final AtomicLong polls = new AtomicLong();
  /** Calls of {@link #extent} and {@link #read}. */
  final AtomicLong reads = new AtomicLong();
  /** Every attempt, including those that failed. */
  final List<ByteString> appends = new ArrayList<>();
  boolean unavailable;
  volatile int readBytes = 1 << 20;

  synchronized void commit(int table, ByteBuffer records) {
    logs.merge(table, ByteString.copyFrom(records), ByteString::concat);
  }

  synchronized void loseEverything() {
    logs.clear();
    starts.clear();
  }

  @Override
  public synchronized Extent extent(int table) {
    reads.incrementAndGet();
    return new Extent(table, starts.getOrDefault(table, 0L),
        logs.getOrDefault(table, ByteString.EMPTY).size(), LIMIT_BYTES);
  }

  @Override
  public synchronized List<Extent> backlog() {
    polls.incrementAndGet();
    return logs.keySet().stream().map(this::extent).filter(extent -> extent.retainedBytes() > 0).toList();
  }

  @Override
  public synchronized ByteBuffer read(int table, long offset) throws WalException {
    if (offset < extent(table).start()) {
      throw new WalException(WalException.Kind.TRIMMED, "trimmed");
    }
    ByteString log = logs.getOrDefault(table, ByteString.EMPTY);
    return log.substring((int) offset, Math.min(log.size(), (int) offset + readBytes)).asReadOnlyByteBuffer();
  }

  @Override
  public synchronized void trim(int table, long offset) {
    starts.merge(table, offset, Math::max);
  }

  @Override
  public synchronized void seed(int table, long offset, List<SlotEnd> ends) {
    logs.putIfAbsent(table, ByteString.copyFrom(new byte[(int) offset]));
    starts.putIfAbsent(table, offset);
  }

  @Override
  public Fenced fence(Writer writer) {
    throw new AssertionError("a storage server does not fence");
  }

  @Override
  public Optional<Fenced> fenceIfReleased(Writer writer) {
    throw new AssertionError("a storage server does not fence");
  }

  @Override
  public Extent append(Writer writer, ByteBuffer records) throws WalException {
    appends.add(ByteString.copyFrom(records.duplicate()));
    if (unavailable) {
      throw new WalException(WalException.Kind.UNAVAILABLE, "no quorum");
    }
    commit(writer.table(), records.duplicate());
    return extent(writer.table());
  }

  @Override
  public void release(Writer writer) {
    throw new AssertionError("a storage server does not release");
  }
}
