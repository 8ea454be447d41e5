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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Connects {@link WalState} and its files to Ratis. The monitor guards both; snapshots are synced outside it. */
final class WalStateMachine extends HostedStateMachine {
  private final SegmentFiles segments;
  private WalState state;

  /** One per command of an entry. Handed to the proposer in this process, never serialized. */
  record Replies(List<WalReply> all) implements Message {
    @Override
    public ByteString getContent() { return ByteString.EMPTY; }
  }

  WalStateMachine(SegmentFiles segments, SnapshotFiles snapshots) {
    super(snapshots);
    this.segments = segments;
    state = new WalState(WalSnapshot.getDefaultInstance(), segments);
  }

  @Override
  protected void restore(WalSnapshot snapshot, Path directory) throws IOException {
    segments.restore(directory, snapshot.getSegmentsList());
    state = new WalState(snapshot, segments);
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
      applied(entry);
      return CompletableFuture.completedFuture(new Replies(replies));
    } catch (IOException | RuntimeException error) {
      fail(error);
      throw new IllegalStateException("cannot apply WAL entry " + entry.getIndex(), error);
    }
  }

  synchronized WalReply read(int table, long offset) throws IOException {
    checkUsable();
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

  @Override
  protected synchronized WalSnapshot capture(Path directory) throws IOException {
    checkUsable();
    TermIndex applied = getLastAppliedTermIndex();
    return state.save().setTerm(applied.getTerm()).setIndex(applied.getIndex())
        .addAllSegments(segments.linkInto(directory)).build();
  }

  @Override
  public synchronized void close() throws IOException {
    super.close();
    segments.close();
  }
}
