package io.pika.node.wal.server;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.WalGroup;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalEntry;
import io.pika.core.rpc.WalExtent;
import io.pika.core.rpc.WalIdRange;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalSnapshot;
import io.pika.core.rpc.WalStamp;
import io.pika.core.topology.Topology;
import io.pika.node.wal.disk.SegmentFiles;
import io.pika.node.wal.disk.SnapshotFiles;
import io.pika.node.wal.state.SnapshotBuilder;
import io.pika.node.wal.state.WalFormat;
import io.pika.node.wal.state.WalState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Connects {@link WalState} and its files to Ratis. The monitor guards both; snapshots are built outside it. */
final class WalStateMachine extends HostedStateMachine {
  private final SegmentFiles segments;
  private final SnapshotFiles files;
  private final Supplier<Format> format;
  private WalState state;
  private SnapshotBuilder builder;

  /** Of the snapshots that the feature level allows. */
  enum Format {
    WHOLE, WITH_BASE;

    static Format allowedBy(Topology topology) {
      return topology.config().featureLevel() >= FeatureLevel.SAFEGUARDS ? WITH_BASE : WHOLE;
    }
  }

  /** One per command of an entry. Handed to the proposer in this process, never serialized. */
  record Replies(List<WalReply> all) implements Message {
    @Override
    public ByteString getContent() { return ByteString.EMPTY; }
  }

  WalStateMachine(SegmentFiles segments, SnapshotFiles snapshots, Supplier<Format> format) {
    super(snapshots);
    this.segments = segments;
    this.files = snapshots;
    this.format = format;
    WalSnapshot empty = WalSnapshot.getDefaultInstance();
    state = new WalState(empty, segments);
    builder = new SnapshotBuilder(state, empty, empty);
  }

  @Override
  protected void restore(WalSnapshot snapshot, Path directory) throws IOException {
    WalSnapshot base = SnapshotFiles.readBase(snapshot, directory);
    segments.restore(directory, snapshot.getSegmentsList());
    state = new WalState(SnapshotBuilder.merge(snapshot, base), segments);
    builder = new SnapshotBuilder(state, snapshot, base);
  }

  /** Without Ratis: starts from the latest snapshot of another member. */
  synchronized void load(SnapshotFiles other) throws IOException {
    Optional<WalSnapshot> found = other.readLatest();
    WalSnapshot snapshot = found.orElse(WalSnapshot.getDefaultInstance());
    restore(snapshot, other.directory(snapshot.getIndex()));
    setLastAppliedTermIndex(
        TermIndex.valueOf(snapshot.getTerm(), found.isPresent() ? snapshot.getIndex() : -1));
  }

  /** Without Ratis: applies an entry, unless the loaded snapshot covers it. */
  synchronized void replay(LogEntryProto entry) throws IOException {
    long next = getLastAppliedTermIndex().getIndex() + 1;
    if (entry.getIndex() > next) {
      throw new IOException("the log is damaged: entry " + next + " is missing");
    }
    if (entry.getIndex() == next) {
      if (entry.hasStateMachineLogEntry()) {
        state.apply(decode(entry));
      }
      setLastAppliedTermIndex(TermIndex.valueOf(entry));
    }
  }

  /** Without Ratis: counts as an entry of a new term. */
  synchronized void beginRecovery(WalGroup.Recovery recovery) {
    state.beginRecovery(recovery);
    TermIndex last = getLastAppliedTermIndex();
    setLastAppliedTermIndex(TermIndex.valueOf(last.getTerm() + 1, Math.max(0, last.getIndex()) + 1));
  }

  private static WalEntry decode(LogEntryProto entry) throws IOException {
    return WalFormat.decodeEntry(entry.getStateMachineLogEntry().getLogData().toByteArray());
  }

  /** Never throws: if that happens while the member closes, Ratis's apply thread spins, and the close never returns. */
  @Override
  public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
    LogEntryProto entry = transaction.getLogEntry();
    try {
      return CompletableFuture.completedFuture(new Replies(apply(entry, decode(entry))));
    } catch (IOException | RuntimeException error) {
      fail(error);
      return CompletableFuture.failedFuture(error);
    }
  }

  /** Applies a committed entry with this content. */
  synchronized List<WalReply> apply(LogEntryProto entry, WalEntry content) throws IOException {
    checkUsable();
    List<WalReply> replies = state.apply(content);
    applied(entry);
    return replies;
  }

  /** The content of an entry that is proposed now. */
  static WalEntry stamped(List<WalCommand> commands, Topology topology) {
    return WalEntry.newBuilder().addAllCommands(commands)
        .setStamp(
            WalStamp.newBuilder().setTimeMs(System.currentTimeMillis())
                .setTopologyVersion(topology.version()))
        .build();
  }

  synchronized WalReply read(int table, long offset) throws IOException {
    checkUsable();
    return readEvenIfFailed(table, offset);
  }

  /** Also answers after a failure, from what was applied before it. */
  synchronized WalReply query(WalCommand command) throws IOException {
    return state.query(command);
  }

  synchronized WalReply readEvenIfFailed(int table, long offset) throws IOException {
    try {
      return state.read(table, offset);
    } catch (IOException error) {
      fail(error);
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

  synchronized int droppedRangeCount() {
    return state.droppedRangeCount();
  }

  synchronized List<WalIdRange> gapsWithoutLogs() {
    return state.gapsWithoutLogs();
  }

  synchronized WalStamp stamp() {
    return state.stamp();
  }

  /** Holds the monitor for a constant time, and does no I/O under it. */
  @Override
  protected WalSnapshot capture(Path directory) throws IOException {
    TermIndex applied;
    WalState.Changes changes;
    SegmentFiles.Frozen frozen;
    SnapshotBuilder current;
    synchronized (this) {
      checkUsable();
      applied = getLastAppliedTermIndex();
      changes = state.takeChanges();
      frozen = segments.freeze();
      current = builder;
    }
    current.update(changes);
    List<WalSnapshot.Segment> linked = frozen.linkInto(directory);
    return build(current, applied.getIndex()).setTerm(applied.getTerm()).setIndex(applied.getIndex())
        .addAllSegments(linked).build();
  }

  private WalSnapshot.Builder build(SnapshotBuilder current, long index) throws IOException {
    if (format.get() == Format.WHOLE && current.baseIndex().isEmpty()) {
      return current.whole();
    }
    if (current.isBaseDue() || !files.linkBase(current.baseIndex().orElseThrow())) {
      files.writeBase(current.newBase(index));
    }
    return current.sinceBase();
  }

  @Override
  public synchronized void close() throws IOException {
    super.close();
    segments.close();
  }
}
