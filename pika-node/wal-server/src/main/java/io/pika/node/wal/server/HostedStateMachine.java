package io.pika.node.wal.server;

import io.pika.core.rpc.WalSnapshot;
import io.pika.node.wal.disk.RaftMetadata;
import io.pika.node.wal.disk.SnapshotFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/** What the state machines of WAL groups and raft tables share: snapshots, life cycle and failure. Snapshots are synced outside the monitor. */
public abstract class HostedStateMachine extends BaseStateMachine {
  private final SnapshotFiles snapshots;
  private final AtomicLong appliedBytes = new AtomicLong();
  private @Nullable WalSnapshot draft;
  private volatile @Nullable SnapshotInfo latest;
  private volatile LifeCycle.State phase = LifeCycle.State.NEW;
  private volatile @Nullable Throwable failure;
  private volatile Runnable beforeLogSync = () -> {};
  private volatile @Nullable RaftMetadata metadata;

  protected HostedStateMachine(SnapshotFiles snapshots) {
    this.snapshots = snapshots;
  }

  /** Replaces the state, under the monitor. */
  protected abstract void restore(WalSnapshot snapshot, Path directory) throws IOException;

  /** Describes the applied state, and puts the files that it needs into the directory. */
  protected abstract WalSnapshot capture(Path directory) throws IOException;

  /** The end of the node log while a write to it is in progress, if entries come from that log. Must not block. */
  protected OptionalLong nodeLogWrite() {
    return OptionalLong.empty();
  }

  /** The member has stopped leading because its disk is stalled. Must not block. */
  protected void resigned() {
    // Ratis fails the entries in flight when it notices, which is enough unless replies wait elsewhere.
  }

  /** Loads the latest snapshot: at the start, and after Ratis has installed one. */
  @Override
  public synchronized void reinitialize() throws IOException {
    try {
      Optional<WalSnapshot> found = snapshots.readLatest();
      WalSnapshot snapshot = found.orElse(WalSnapshot.getDefaultInstance());
      restoreOrFail(snapshot);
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

  /** After an install, this runs on Ratis's apply thread, which an exception can leave spinning. */
  private void restoreOrFail(WalSnapshot snapshot) throws IOException {
    try {
      restore(snapshot, snapshots.directory(snapshot.getIndex()));
    } catch (IOException error) {
      if (phase != LifeCycle.State.PAUSED) {
        throw error;
      }
      fail(error);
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

  protected final void applied(LogEntryProto entry) {
    appliedBytes.addAndGet(entry.getStateMachineLogEntry().getLogData().size());
    updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
  }

  /** Has the member restarted. The first cause is kept. */
  public final void fail(Throwable cause) {
    failure = Objects.requireNonNullElse(failure, cause);
  }

  /** Writes and syncs a snapshot for {@link #takeSnapshot} to publish, while entries continue to be applied. */
  void draftSnapshot() throws IOException {
    synchronized (this) {
      draft = null;
    }
    WalSnapshot snapshot = capture(snapshots.beginDraft());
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
    if (snapshot != null && failure == null && phase == LifeCycle.State.RUNNING
        && snapshot.getIndex() > snapshotIndex()) {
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
  public long snapshotIndex() {
    SnapshotInfo snapshot = latest;
    return snapshot == null ? -1 : snapshot.getIndex();
  }

  /** -1 before the first entry. */
  public long appliedIndex() {
    return getLastAppliedTermIndex().getIndex();
  }

  /** Since the member started. */
  long appliedBytes() {
    return appliedBytes.get();
  }

  /** Why the member must be restarted; null while it works. */
  public @Nullable Throwable failure() {
    return failure;
  }

  protected final void checkUsable() throws IOException {
    if (failure != null || phase == LifeCycle.State.CLOSED) {
      throw new IOException("the member has stopped", failure);
    }
  }

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() { return latest; }

  @Override
  public LifeCycle.State getLifeCycleState() { return phase; }

  void guard(RaftMetadata files) {
    metadata = files;
  }

  /** Ratis ignores a failure to store the configuration, which the next snapshot would then purge from the log. */
  @Override
  public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
    try {
      Objects.requireNonNull(metadata).confirmConfiguration(index);
    } catch (IOException lost) {
      fail(lost);
    }
  }

  void beforeLogSync(Runnable action) {
    beforeLogSync = action;
  }

  /** Ratis calls this on its log's thread, before each sync of the log. */
  @Override
  public CompletableFuture<Void> flush(long logIndex) {
    beforeLogSync.run();
    return super.flush(logIndex);
  }

  @Override
  public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
    failure = cause;
  }

  @Override
  public synchronized void close() throws IOException {
    phase = LifeCycle.State.CLOSED;
  }
}
