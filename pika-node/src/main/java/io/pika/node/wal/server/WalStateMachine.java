package io.pika.node.wal.server;

import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalExtent;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalSnapshot;
import io.pika.core.topology.Topology;
import io.pika.node.wal.disk.SegmentFiles;
import io.pika.node.wal.disk.SnapshotFiles;
import io.pika.node.wal.state.WalFormat;
import io.pika.node.wal.state.WalState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/** Connects {@link WalState} and its files to Ratis. The monitor guards both; snapshots are synced outside it. */
final class WalStateMachine extends BaseStateMachine {
  private final SegmentFiles segments;
  private final SnapshotFiles snapshots;
  private final AtomicLong appliedBytes = new AtomicLong();
  private WalState state;
  private @Nullable WalSnapshot draft;
  private volatile @Nullable SnapshotInfo latest;
  private volatile LifeCycle.State phase = LifeCycle.State.NEW;
  private volatile @Nullable Throwable failure;

  /** One per command of an entry. Handed to the proposer in this process, never serialized. */
  record Replies(List<WalReply> all) implements Message {
    @Override
    public ByteString getContent() { return ByteString.EMPTY; }
  }

  WalStateMachine(SegmentFiles segments, SnapshotFiles snapshots) {
    this.segments = segments;
    this.snapshots = snapshots;
    state = new WalState(WalSnapshot.getDefaultInstance(), segments);
  }

  /** Loads the latest snapshot: at the start, and after Ratis has installed one. */
  @Override
  public synchronized void reinitialize() throws IOException {
    try {
      Optional<WalSnapshot> found = snapshots.readLatest();
      WalSnapshot snapshot = found.orElse(WalSnapshot.getDefaultInstance());
      segments.restore(snapshots.directory(snapshot.getIndex()), snapshot.getSegmentsList());
      state = new WalState(snapshot, segments);
      if (found.isPresent()) {
        latest = snapshots.describe(snapshot);
        setLastAppliedTermIndex(TermIndex.valueOf(snapshot.getTerm(), snapshot.getIndex()));
      }
      phase = LifeCycle.State.RUNNING;
    } catch (IOException error) {
      failure = error;
      throw error;
    }
  }

  /** Ratis has received a whole snapshot and is about to swap it in. */
  @Override
  public synchronized void pause() {
    try {
      snapshots.syncReceived();
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    phase = LifeCycle.State.PAUSED;
  }

  @Override
  public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    try {
      checkUsable();
      byte[] data = entry.getStateMachineLogEntry().getLogData().toByteArray();
      List<WalReply> replies = new ArrayList<>();
      for (WalCommand command : WalFormat.decodeEntry(data)) {
        replies.add(state.apply(command));
      }
      appliedBytes.addAndGet(data.length);
      updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
      return CompletableFuture.completedFuture(new Replies(replies));
    } catch (IOException | RuntimeException error) {
      failure = Objects.requireNonNullElse(failure, error);
      throw new IllegalStateException("cannot apply WAL entry " + entry.getIndex(), error);
    }
  }

  synchronized WalReply read(int table, long offset) throws IOException {
    checkUsable();
    try {
      return state.read(table, offset);
    } catch (IOException error) {
      failure = error;
      throw error;
    }
  }

  synchronized List<WalExtent> backlog() {
    return state.backlog();
  }

  synchronized void recheck(int table) {
    state.recheck(table);
  }

  synchronized void recheckAll() {
    state.recheckAll();
  }

  synchronized List<Integer> obsoleteTables(Topology topology) {
    return state.obsoleteTables(topology);
  }

  /** Writes and syncs a snapshot for {@link #takeSnapshot} to publish, while entries continue to be applied. */
  void draftSnapshot() throws IOException {
    synchronized (this) {
      draft = null;
    }
    Path directory = snapshots.beginDraft();
    WalSnapshot snapshot;
    synchronized (this) {
      checkUsable();
      TermIndex applied = getLastAppliedTermIndex();
      snapshot = state.save().setTerm(applied.getTerm()).setIndex(applied.getIndex())
          .addAllSegments(segments.linkInto(directory)).build();
    }
    try {
      snapshots.finishDraft(snapshot);
    } catch (IOException error) {
      // After a failed sync the page cache cannot be trusted; the segments must be rebuilt from the raft log.
      failure = error;
      throw error;
    }
    synchronized (this) {
      draft = snapshot;
    }
  }

  synchronized boolean hasDraft() {
    return draft != null && draft.getIndex() > snapshotIndex();
  }

  /** Ratis purges its log up to the returned index. */
  @Override
  public synchronized long takeSnapshot() throws IOException {
    WalSnapshot snapshot = draft;
    draft = null;
    if (snapshot != null && phase == LifeCycle.State.RUNNING && snapshot.getIndex() > snapshotIndex()) {
      try {
        snapshots.publishDraft(snapshot.getIndex());
      } catch (IOException error) {
        failure = error;
        throw error;
      }
      latest = snapshots.describe(snapshot);
    }
    return snapshotIndex();
  }

  /** -1 without a snapshot. */
  long snapshotIndex() {
    SnapshotInfo snapshot = latest;
    return snapshot == null ? -1 : snapshot.getIndex();
  }

  /** Since the member started. */
  long appliedBytes() {
    return appliedBytes.get();
  }

  /** Why the member must be restarted; null while it works. */
  @Nullable
  Throwable failure() {
    return failure;
  }

  private void checkUsable() throws IOException {
    if (failure != null || phase == LifeCycle.State.CLOSED) {
      throw new IOException("the member has stopped", failure);
    }
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() { return latest; }

  @Override
  public LifeCycle.State getLifeCycleState() { return phase; }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    failure = cause;
  }

  @Override
  public synchronized void close() throws IOException {
    phase = LifeCycle.State.CLOSED;
    segments.close();
  }
}
