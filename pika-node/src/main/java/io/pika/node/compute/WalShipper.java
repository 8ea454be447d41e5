package io.pika.node.compute;

import io.pika.node.log.LogCursor;
import io.pika.node.log.NodeLog;
import io.pika.node.log.RecordHeader;
import io.pika.node.store.transfer.AttachedTable;
import io.pika.node.wal.Wal;
import io.pika.node.wal.WalException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends the node log to the WAL service. One append is in flight; what clients write meanwhile forms the next one (group commit).
 */
final class WalShipper implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WalShipper.class);
  private static final int BATCH_BYTES = 1 << 20;
  private static final Duration RETRY = Duration.ofMillis(50);
  /** After this the node gives up its table: it may be the only one that is cut off from the WAL. */
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(15);
  /** How often a table at its WAL limit asks whether there is room again. */
  private static final Duration FULL_POLL = Duration.ofMillis(500);
  /** The write rate in the last quarter below the WAL limit, so that a bulk load slows down instead of failing. */
  private static final long THROTTLED_BYTES_PER_MS = 8 << 10;
  private static final long MAX_THROTTLE_MS = 250;

  private final NodeLog log;
  private final Wal wal;
  private final Wal.Writer writer;
  private final CommitQueue commits;
  private final ComputeMetrics metrics;
  private final LogCursor cursor;
  private final ByteBuffer reusable = ByteBuffer.allocate(BATCH_BYTES);
  private volatile boolean stopped;
  private volatile @Nullable String failure;

  /** Starts at the current end of the log, so it must be created before the first command is admitted. */
  WalShipper(NodeLog log, Wal wal, Wal.Writer writer, CommitQueue commits, ComputeMetrics metrics) {
    this.log = log;
    this.wal = wal;
    this.writer = writer;
    this.commits = commits;
    this.metrics = metrics;
    this.cursor = new LogCursor(log, log.endPosition());
    log.hold(this, cursor.position());
  }

  void start(AttachedTable table) {
    Thread.ofPlatform().daemon().name("wal-shipper").start(() -> run(table));
  }

  /** Why nothing will be committed any more; null while it works. */
  @Nullable
  String failure() {
    return failure;
  }

  private void run(AttachedTable table) {
    try (cursor) {
      while (!stopped) {
        log.awaitAppend(() -> stopped || commits.wantsAppend(),
            commits.isFull() ? FULL_POLL.toNanos() : Long.MAX_VALUE);
        if (!stopped) {
          ship(nextBatch(), table);
        }
      }
    } catch (WalException refused) {
      failure = refused.getMessage();
    } catch (IOException | LogCursor.GoneException | InterruptedException | RuntimeException
        | OutOfMemoryError error) {
      LOG.error("the node log cannot be appended to the WAL", error);
      failure = "the compute node cannot ship its log";
    }
  }

  /** Whole frames, up to half the buffer so that the last one usually fits. */
  private ByteBuffer nextBatch() throws IOException, LogCursor.GoneException {
    ByteBuffer batch = reusable.clear();
    while (batch.position() < BATCH_BYTES / 2) {
      ByteBuffer frame = cursor.next();
      if (frame == null) {
        break;
      }
      RecordHeader first = RecordHeader.peek(frame);
      if (first.dropsTable()) {
        // Only the attached table can be dropped, and no record follows that.
        continue;
      }
      if (frame.remaining() > batch.remaining()) {
        if (batch.position() == 0) {
          return frame;
        }
        batch = ByteBuffer.allocate(batch.position() + frame.remaining()).put(batch.flip());
      }
      batch.put(frame);
    }
    return batch.flip();
  }

  private void ship(ByteBuffer batch, AttachedTable table) throws WalException, InterruptedException {
    long firstTry = System.nanoTime();
    while (!stopped) {
      long started = System.nanoTime();
      try {
        Wal.Extent extent = wal.append(writer, batch);
        metrics.appended(batch.remaining(), System.nanoTime() - firstTry);
        table.committed(batch.remaining(), extent.end());
        commits.commit(cursor.position(), started, extent);
        log.hold(this, cursor.position());
        if (extent.retainedBytes() > extent.limitBytes() / 4 * 3) {
          Thread.sleep(Math.min(MAX_THROTTLE_MS, batch.remaining() / THROTTLED_BYTES_PER_MS));
        }
        return;
      } catch (WalException error) {
        if (error.kind() != WalException.Kind.UNAVAILABLE || started - firstTry > MAX_OUTAGE.toNanos()) {
          throw error;
        }
        commits.unavailable(String.valueOf(error.getMessage()));
        Thread.sleep(RETRY);
      }
    }
  }

  @Override
  public void close() {
    stopped = true;
    log.wakeReaders();
  }
}
