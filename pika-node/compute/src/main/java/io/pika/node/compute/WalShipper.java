package io.pika.node.compute;

import io.pika.node.log.CommitDelay;
import io.pika.node.log.LogCursor;
import io.pika.node.log.RecordBatch;
import io.pika.node.log.TableFrames;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends one table's records from the node log to the WAL service. One append is in flight; what clients write meanwhile forms the next
 * one (group commit). The log keeps the records, because only a flush trims it and a flush waits for their commit.
 * It runs on the {@link Shippers} while there is something to append.
 */
final class WalShipper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WalShipper.class);
  /** Small enough for one raft entry after encryption. Only a single frame makes a larger append. */
  static final int BATCH_BYTES = 384 << 10;
  private static final int LARGE_APPEND_BYTES = 4 << 20;
  private static final Duration RETRY = Duration.ofMillis(50);
  /** After this the node gives up its table: it may be the only one that is cut off from the WAL. */
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(15);
  /** Longer than the deadline of a call. A standalone server syncs on this thread, where no deadline can end the call. */
  private static final Duration STALL = Duration.ofSeconds(4);
  /** How often a table at its WAL limit asks whether there is room again. */
  private static final Duration FULL_POLL = Duration.ofMillis(500);
  private final AttachedTable table;
  private final TableFrames frames;
  private final Wal wal;
  private final Wal.Writer writer;
  private final CommitQueue commits;
  private final ComputeMetrics metrics;
  private final Shippers shippers;
  private final CommitDelay delay = new CommitDelay(BATCH_BYTES);
  /** Whether it is queued or running. It also orders the runs of different threads. */
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final RecordBatch.Filter ownRecords;
  private int framesInBatch;
  /** The end of the last frame that was taken. */
  private long position;
  private volatile long shippedAtNanos;
  /** A reading of the timeout clock; null between appends. */
  private volatile @Nullable Long appendingSinceNanos;
  private volatile boolean stopped;
  private volatile @Nullable String failure;

  /** Must be created before the first command is admitted. */
  WalShipper(Shippers shippers, AttachedTable table, Wal wal, Wal.Writer writer, CommitQueue commits,
      ComputeMetrics metrics) {
    this.table = table;
    this.frames = table.frames();
    this.wal = wal;
    this.writer = writer;
    this.commits = commits;
    this.metrics = metrics;
    this.ownRecords = record -> record.table() == writer.table();
    this.shippers = shippers;
    this.position = frames.endPosition();
  }

  void start() {
    frames.setReader(this::schedule);
    if (commits.wantsAppend()) {
      schedule();
    }
  }

  private void schedule() {
    if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
      shippers.submit(this);
    }
  }

  /** Call it periodically. */
  void check() {
    Long since = appendingSinceNanos;
    if (since != null && commits.clock().hasExpired(since, STALL)) {
      commits.stalled(() -> since.equals(appendingSinceNanos));
    }
    if (commits.isFull() && System.nanoTime() - shippedAtNanos > FULL_POLL.toNanos()) {
      schedule();
    }
  }

  /** Why nothing will be committed any more; null while it works. */
  @Nullable
  String failure() {
    return failure;
  }

  /** Makes one append. Returns whether it needs another turn. After a failure or {@link #close} it is never scheduled again. */
  boolean shipOnce(Shippers.Buffers buffers) {
    try {
      if (stopped) {
        return false;
      }
      if (commits.wantsAppend() || commits.isFull()) {
        delay.await(frames::unshippedBytes, frames::awaitUnshipped);
        shipNext(buffers);
        shippedAtNanos = System.nanoTime();
      }
      scheduled.set(false);
      return commits.wantsAppend() && scheduled.compareAndSet(false, true);
    } catch (WalException refused) {
      failure = refused.getMessage();
    } catch (IOException | LogCursor.GoneException | InterruptedException | RuntimeException
        | OutOfMemoryError error) {
      LOG.error("the node log cannot be appended to the WAL", error);
      failure = "the compute node cannot append its log to the WAL";
    }
    return false;
  }

  private void shipNext(Shippers.Buffers buffers)
      throws IOException, LogCursor.GoneException, WalException, InterruptedException {
    TableFrames.Ref first = frames.peek();
    boolean isLarge = first != null && first.recordBytes() > LARGE_APPEND_BYTES;
    if (isLarge) {
      shippers.largeAppends.acquire();
    }
    try {
      ship(nextBatch(buffers.cursor(), buffers.records()));
    } finally {
      if (isLarge) {
        shippers.largeAppends.release();
      }
    }
  }

  /** Whole frames. A batch ends at a flush mark, which needs its offset. */
  private ByteBuffer nextBatch(LogCursor cursor, RecordBatch records)
      throws IOException, LogCursor.GoneException {
    records.start();
    long limit = table.maxAppendBytes();
    framesInBatch = 0;
    while (records.bytes() < limit) {
      TableFrames.Ref next = frames.peek();
      if (next == null || (framesInBatch > 0 && next.recordBytes() > BATCH_BYTES - records.bytes())) {
        break;
      }
      frames.poll();
      framesInBatch++;
      position = next.end();
      ByteBuffer frame = next.records();
      if (frame == null) {
        cursor.seek(next.position());
        frame = Objects.requireNonNull(cursor.next());
      }
      if (frame.remaining() != next.recordBytes()) {
        records.reserve(next.recordBytes());
        records.add(frame, ownRecords);
      } else if (records.bytes() == 0 && frame.remaining() > BATCH_BYTES) {
        return frame;
      } else {
        records.add(frame);
      }
    }
    return records.finish();
  }

  private void ship(ByteBuffer batch) throws WalException, InterruptedException {
    long firstTry = System.nanoTime();
    long outageFrom = commits.clock().nanos() + CommitQueue.transferNanos(batch.remaining());
    while (!stopped) {
      boolean isLastTry = commits.clock().hasExpired(outageFrom, MAX_OUTAGE);
      long started = System.nanoTime();
      try {
        Wal.Extent extent = append(batch);
        long nanos = System.nanoTime() - firstTry;
        metrics.appended(batch.remaining(), nanos);
        table.committed(batch.remaining(), extent.end());
        delay.committed(framesInBatch, batch.remaining(), frames.unshippedBytes(), nanos);
        commits.commit(position, started, extent);
        Duration pause = WriteThrottle.pauseAfter(batch.remaining(), extent);
        if (pause.isPositive()) {
          Thread.sleep(pause);
        }
        return;
      } catch (WalException error) {
        if (error.kind() != WalException.Kind.UNAVAILABLE || isLastTry) {
          throw error;
        }
        commits.unavailable(String.valueOf(error.getMessage()));
        Thread.sleep(RETRY);
      }
    }
  }

  private Wal.Extent append(ByteBuffer batch) throws WalException {
    appendingSinceNanos = commits.clock().nanos() + CommitQueue.transferNanos(batch.remaining());
    try {
      return wal.append(writer, batch);
    } finally {
      appendingSinceNanos = null;
    }
  }

  @Override
  public void close() {
    stopped = true;
  }
}
