package io.pika.node.raft;

import io.pika.core.rpc.WalSnapshot;
import io.pika.node.log.LogException;
import io.pika.node.log.LogSearch.Slot;
import io.pika.node.log.NodeLog;
import io.pika.node.log.RecordHeader;
import io.pika.node.store.transfer.RaftSlots;
import io.pika.node.wal.disk.SnapshotFiles;
import io.pika.node.wal.server.HostedStateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a group's committed entries to the store, and rolls back what a leader has applied early. A snapshot holds no data: it says that the
 * storage engine has all entries up to its index. Thread-safe.
 */
final class TableStateMachine extends HostedStateMachine {
  private static final Logger LOG = LoggerFactory.getLogger(TableStateMachine.class);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final int PERSIST_ATTEMPTS = 20;

  private final GroupContext context;
  private final CatchUp catchUp;
  private final RaftSlots slots;
  private final Semaphore elections = new Semaphore(0);
  /** Held to change the slots or the term; never while waiting for another node. */
  private final Object applying = new Object();
  /** Used by Ratis's apply thread only. */
  private RaftEntry.Assembler assembler = new RaftEntry.Assembler();
  /** The last entry before an unfinished batch; null between batches. */
  private @Nullable TermIndex beforeBatch;
  private volatile @Nullable LeaderTerm openTerm;
  private volatile @Nullable LeaderTerm lastTerm;
  private volatile long fenceVersion;
  private volatile boolean leaseReleased;
  private volatile @Nullable String blockedBy;

  /** Tells the proposer the term in which the log has its entry. Never serialized. */
  record Committed(long term) implements Message {
    @Override
    public ByteString getContent() { return ByteString.EMPTY; }
  }

  TableStateMachine(SnapshotFiles snapshots, GroupContext context, CatchUp catchUp) {
    super(snapshots);
    this.context = context;
    this.catchUp = catchUp;
    this.slots = context.slots();
  }

  /** Never throws: after a failure it skips all entries, until the member is restarted from its snapshot. */
  @Override
  public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    try {
      checkUsable();
      RaftEntry batch = assemble(assembler, entry);
      if (batch != null) {
        apply(batch, entry);
      } else {
        skip(entry);
      }
    } catch (IOException | LogException | RuntimeException error) {
      fail(error);
    }
    return CompletableFuture.completedFuture(new Committed(entry.getTerm()));
  }

  private static @Nullable RaftEntry assemble(RaftEntry.Assembler assembler, LogEntryProto entry)
      throws IOException {
    return entry.hasStateMachineLogEntry()
        ? assembler.add(entry.getTerm(), entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer())
        : null;
  }

  private void skip(LogEntryProto entry) {
    synchronized (applying) {
      if (beforeBatch == null && !assembler.isBetweenBatches()) {
        beforeBatch = getLastAppliedTermIndex();
      }
      applied(entry);
    }
  }

  private void apply(RaftEntry batch, LogEntryProto entry) throws IOException, LogException {
    synchronized (applying) {
      if (openTerm != null && openTerm.number() == batch.term()) {
        slots.markCommitted(batch.records());
        finish(batch, entry);
        return;
      }
      endTerm();
    }
    for (blockedBy = tryToApply(batch, entry); blockedBy != null; blockedBy = tryToApply(batch, entry)) {
      LockSupport.parkNanos(RETRY_NANOS);
    }
  }

  /** Returns what the batch has to wait for; null if it was applied. */
  private @Nullable String tryToApply(RaftEntry batch, LogEntryProto entry) throws IOException, LogException {
    checkUsable();
    boolean knowsSlots = context.node().topology().version() >= batch.topologyVersion();
    Map<Slot, List<ByteBuffer>> records = bySlot(batch);
    if (records.keySet().removeIf(slot -> !owns(slot)) && !knowsSlots) {
      return "topology version " + batch.topologyVersion();
    }
    if (!context.node().store().room().await()) {
      return "room in the write buffer";
    }
    List<Slot> refused;
    synchronized (applying) {
      checkUsable();
      refused = slots.apply(records);
      if (refused.isEmpty()) {
        finish(batch, entry);
        return null;
      }
    }
    blockedBy = "a copy of slot " + refused.getFirst().slot() + " of table " + refused.getFirst().table();
    refused.forEach(catchUp::fillGap);
    return blockedBy;
  }

  private boolean owns(Slot slot) {
    return context.rangeOf(slot.table(), slot.slot()) != null;
  }

  private static Map<Slot, List<ByteBuffer>> bySlot(RaftEntry batch) {
    Map<Slot, List<ByteBuffer>> records = new HashMap<>();
    for (ByteBuffer in = batch.records().duplicate(); in.hasRemaining();) {
      RecordHeader header = RecordHeader.peek(in);
      records.computeIfAbsent(new Slot(header.table(), header.slot()), _ -> new ArrayList<>())
          .add(in.slice(in.position(), header.bytes()));
      in.position(in.position() + header.bytes());
    }
    return records;
  }

  private void finish(RaftEntry batch, LogEntryProto entry) {
    fenceVersion = Math.max(fenceVersion, batch.fenceVersion());
    leaseReleased = batch.has(RaftEntry.RELEASE);
    beforeBatch = null;
    applied(entry);
  }

  /** For a leader that has applied all earlier terms. Null if an entry of a later term has been applied since. */
  @Nullable
  LeaderTerm beginTerm(long number) {
    synchronized (applying) {
      if (failure() != null || getLastAppliedTermIndex().getTerm() != number) {
        return null;
      }
      NodeLog log = context.node().store().log();
      LeaderTerm term = new LeaderTerm(number, log.endPosition(), System::nanoTime);
      openTerm = term;
      context.node().topology().whileUnchanged(() -> {
        term.include(context.layout());
        lastTerm = term;
      });
      return term;
    }
  }

  /** Stops commands, and drops the records that are not known to be committed. Those that commit after all are applied again. */
  void endTerm() {
    synchronized (applying) {
      LeaderTerm term = openTerm;
      if (term == null) {
        return;
      }
      term.end();
      context.node().topology().whileUnchanged(() -> term.include(context.layout()));
      Set<Slot> reset = new HashSet<>();
      try {
        term.forEachSlot((slot, epoch) -> {
          if (slots.rollBack(slot, epoch)) {
            reset.add(slot);
          }
        });
        if (!reset.isEmpty() && failure() == null) {
          replay(reset);
          LOG.info("Raft group {}: dropped uncommitted records (slots: {})", context.group().id(),
              reset.size());
        }
      } catch (IOException | LogException | RuntimeException error) {
        fail(error);
      }
      openTerm = null;
      context.metrics().rolledBack(reset.size());
    }
  }

  private void replay(Set<Slot> reset) throws IOException, LogException {
    RaftLog log = getServer().join().getDivision(getGroupId()).getRaftLog();
    RaftEntry.Assembler replayed = new RaftEntry.Assembler();
    long end = getLastAppliedTermIndex().getIndex();
    for (long index = snapshotIndex() + 1; index <= end; index++) {
      RaftEntry batch = assemble(replayed,
          Objects.requireNonNull(log.get(index), "the raft log was purged during a rollback"));
      if (batch != null) {
        Map<Slot, List<ByteBuffer>> records = bySlot(batch);
        records.keySet().removeIf(slot -> !reset.contains(slot) || !owns(slot));
        if (!slots.apply(records).isEmpty()) {
          throw new IOException("a slot was replaced during its rollback");
        }
      }
    }
  }

  /** Makes what has been applied to the slots durable in the storage engine. */
  void persist(Stream<Slot> chosen) throws IOException {
    Map<Slot, Long> indexes;
    synchronized (applying) {
      checkUsable();
      indexes = slots.committedIndexes(chosen);
    }
    try {
      for (int attempt = 1; !slots.persist(indexes); attempt++) {
        if (attempt == PERSIST_ATTEMPTS) {
          throw new IOException("its slots are too busy to be flushed");
        }
      }
    } catch (LogException error) {
      throw new IOException(error.getMessage(), error);
    }
  }

  @Override
  protected WalSnapshot capture(Path directory) throws IOException {
    WalSnapshot snapshot;
    synchronized (applying) {
      TermIndex applied = Objects.requireNonNullElse(beforeBatch, getLastAppliedTermIndex());
      snapshot = WalSnapshot.newBuilder().setTerm(applied.getTerm()).setIndex(applied.getIndex())
          .setFenceVersion(fenceVersion).build();
    }
    // An entry may have been applied to a slot of a topology change that is still in progress.
    long version = context.node().topology().completeVersion();
    persist(context.layout().slots());
    if (context.node().durableVersion().getAsLong() < version) {
      // After a crash, an older topology could give the group slots whose entries were skipped.
      throw new IOException("the topology is not on disk yet");
    }
    return snapshot;
  }

  @Override
  protected void restore(WalSnapshot snapshot, Path directory) {
    synchronized (applying) {
      assembler = new RaftEntry.Assembler();
      beforeBatch = null;
      fenceVersion = snapshot.getFenceVersion();
      leaseReleased = false;
    }
  }

  /** Starts to copy the slots from the leader, unless that is done. */
  boolean isReadyForSnapshot(int leader, long index) {
    return catchUp.hasCopied(leader, index);
  }

  @Override
  protected OptionalLong nodeLogWrite() {
    NodeLog log = context.node().store().log();
    return log.isAppending() ? OptionalLong.of(log.endPosition()) : OptionalLong.empty();
  }

  /** Fails the waiting replies at once. The rollback in {@link #endTerm} has to wait for the disk. */
  @Override
  protected void resigned() {
    LeaderTerm term = openTerm;
    if (term != null) {
      term.end();
    }
  }

  @Override
  public void notifyLeaderReady() {
    elections.release();
  }

  void awaitElection(Duration timeout) throws InterruptedException {
    var _ = elections.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** The current term as leader, or the last one. */
  @Nullable
  LeaderTerm lastTerm() {
    return lastTerm;
  }

  /** Whether the slots may hold uncommitted records. */
  boolean hasOpenTerm() {
    return openTerm != null;
  }

  long fenceVersion() {
    return fenceVersion;
  }

  boolean isLeaseReleased() { return leaseReleased; }

  /** What keeps this member from applying entries or from leading. With a topology older than the fence it would serve closed slots. */
  @Nullable
  String blockedBy() {
    return context.node().topology().version() < fenceVersion
        ? "topology version " + fenceVersion
        : blockedBy;
  }
}
