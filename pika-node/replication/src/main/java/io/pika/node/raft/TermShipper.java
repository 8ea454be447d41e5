package io.pika.node.raft;

import io.pika.core.model.RaftEpoch;
import io.pika.core.model.SlotRange;
import io.pika.node.log.CommitDelay;
import io.pika.node.log.LogCursor;
import io.pika.node.log.NodeLog;
import io.pika.node.log.RecordBatch;
import io.pika.node.log.RecordHeader;
import io.pika.node.wal.server.CommitWait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Proposes the records of one term from the node log. One batch is in flight; what is written meanwhile forms the next. One thread. */
final class TermShipper implements AutoCloseable {
  private static final int BATCH_BYTES = 512 << 10;
  /** Small, because a node can lead many groups. */
  private static final int REUSED_BYTES = 16 << 10;

  private final GroupContext context;
  private final TableMember member;
  private final LeaderTerm term;
  private final NodeLog log;
  private final LogCursor cursor;
  private final CommitWait commitWait = new CommitWait();
  private final CommitDelay delay = new CommitDelay(BATCH_BYTES);
  private final RecordBatch pending = new RecordBatch(REUSED_BYTES);
  private final RecordBatch.Filter ownRecords = this::isOfThisTerm;
  private int framesInBatch;
  private long fenceVersion;

  TermShipper(GroupContext context, TableMember member, LeaderTerm term) {
    this.context = context;
    this.member = member;
    this.term = term;
    log = context.node().store().log();
    cursor = new LogCursor(log, term.committedPosition());
    log.hold(this, cursor.position());
  }

  /** Commits the next batch, if there is a reason to. After an exception the term must end. */
  void ship() throws IOException, InterruptedException {
    delay.await(this::queuedBytes, (bytes, nanos) -> log.awaitAppend(() -> queuedBytes() >= bytes, nanos));
    ByteBuffer records = readBatch();
    LeaderTerm.Fence fence = term.fence();
    boolean fences = fence.version() > fenceVersion && fence.position() <= cursor.position();
    if (fences) {
      fenceVersion = fence.version();
    }
    if (records.hasRemaining() || fences || term.needsLease()) {
      long proposedNanos = System.nanoTime();
      commit(0, records);
      term.extendLease(proposedNanos);
      delay.committed(framesInBatch, records.remaining(), queuedBytes(), System.nanoTime() - proposedNanos);
    }
    if (fences) {
      // Followers learn of a commit with the next entry, and clients wait until they have applied the fence.
      var _ = member.commit(RaftEntry.filler());
    }
    if (records.remaining() >= BATCH_BYTES) {
      term.wake();
    }
    term.advance(cursor.position());
    log.hold(this, cursor.position());
  }

  /** Stops commands, commits their records and gives up the lease. */
  void release() throws IOException, InterruptedException {
    term.pause();
    context.node().topology().whileUnchanged(() -> term.include(context.layout()));
    term.forEachSlot((slot, _) -> context.slots().awaitCommands(slot));
    for (long end = log.endPosition(); cursor.position() < end;) {
      ship();
    }
    term.dropLease();
    commit(RaftEntry.RELEASE, ByteBuffer.allocate(0));
    term.release();
  }

  /** Includes the records of other groups and tables, which only the reading tells apart. */
  private long queuedBytes() {
    return log.endPosition() - cursor.position();
  }

  private ByteBuffer readBatch() throws IOException {
    pending.start();
    framesInBatch = 0;
    try {
      for (long end = log.endPosition(); cursor.position() < end && pending.bytes() < BATCH_BYTES;) {
        int before = pending.bytes();
        pending.add(Objects.requireNonNull(cursor.next()), ownRecords);
        framesInBatch += pending.bytes() > before ? 1 : 0;
      }
    } catch (LogCursor.GoneException trimmed) {
      throw new IOException(trimmed.getMessage(), trimmed);
    }
    return pending.finish();
  }

  private boolean isOfThisTerm(RecordHeader header) throws IOException {
    long epoch = header.position().epoch();
    SlotRange range = RaftEpoch.isRaft(epoch)
        ? GroupLayout.rangeOf(context.node().topology(), header.table(), header.slot())
        : null;
    if (range == null) {
      return false;
    }
    if (RaftEpoch.generation(epoch) < RaftEpoch.generation(range.epoch()) && term.hasWritten(header)) {
      throw new IOException("a later leader has moved or split a slot that has uncommitted records here");
    }
    return range.asRaft().group().id() == context.group().id() && epoch == term.epochOf(range);
  }

  private void commit(int flags, ByteBuffer records) throws IOException, InterruptedException {
    long started = System.nanoTime();
    RaftEntry batch = new RaftEntry(flags, term.number(), context.node().topology().completeVersion(),
        fenceVersion, records);
    try {
      for (RaftEntry entry : batch.fragments()) {
        long logTerm = commitWait.await(
            member.commit(entry.encode()).thenApply(reply -> ((TableStateMachine.Committed) reply).term()),
            () -> member.commit(RaftEntry.filler()));
        if (logTerm != term.number()) {
          throw new IOException("the term has changed");
        }
      }
    } catch (ExecutionException | TimeoutException unknownOutcome) {
      throw new IOException("an entry was not committed", unknownOutcome);
    }
    context.metrics().committed(records.remaining(), System.nanoTime() - started);
  }

  @Override
  public void close() throws IOException {
    log.hold(this, Long.MAX_VALUE);
    cursor.close();
  }
}
