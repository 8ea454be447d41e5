package io.pika.node.wal.transport;

import io.pika.node.wal.state.MemberId;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Passes the requests of other members to one Ratis server. */
final class RaftEndpoint implements RaftNetwork.Handler {
  private final RaftServer server;
  private final RaftRpc.Local local;
  private final RaftLiveness liveness;
  /** A retried request must not be acknowledged while the first attempt is still syncing the same entries. */
  private final ReentrantLock writing = new ReentrantLock();
  /** Id of the snapshot transfer in progress. */
  private String transfer = "";
  private volatile RaftRpc.@Nullable Progress leaderCommit;

  RaftEndpoint(RaftServer server, RaftRpc.Local local, RaftLiveness liveness) {
    this.server = server;
    this.local = local;
    this.liveness = liveness;
  }

  @Override
  public byte[] handle(Frame frame) throws IOException {
    return switch (frame.type) {
      case Frame.STATUS -> local.status().toByteArray();
      case Frame.REQUEST_VOTE -> {
        checkDisk();
        var request = RequestVoteRequestProto.parseFrom(frame.body);
        checkAddressee(request.getServerRequest());
        checkPreVote(request);
        // A removed candidate is stopped by its own node, once that has confirmed the removal.
        // Given lastEntry, Ratis ignores a voter with an empty log in case it lost its disk. Incarnations rule that out.
        byte[] reply = server.requestVote(request).toBuilder().setShouldShutdown(false).clearLastEntry()
            .build().toByteArray();
        syncVote(request);
        yield reply;
      }
      case Frame.START_ELECTION -> {
        checkDisk();
        var request = StartLeaderElectionRequestProto.parseFrom(frame.body);
        checkAddressee(request.getServerRequest());
        yield server.startLeaderElection(request).toByteArray();
      }
      case Frame.APPEND_ENTRIES -> exclusively(this::appendEntries, frame);
      case Frame.INSTALL_SNAPSHOT -> exclusively(this::installSnapshot, frame);
      default -> throw new IOException("unknown raft message type " + frame.type);
    };
  }

  RaftRpc.@Nullable Progress leaderCommit() {
    return leaderCommit;
  }

  void checkLeads(long term) throws IOException {
    if (local.hasResigned(term)) {
      throw new IOException("this member has stepped down");
    }
  }

  /** A vote is written to disk, so each request would block one more thread. */
  private void checkDisk() throws IOException {
    if (local.isStalled()) {
      throw new IOException("its disk is stalled");
    }
  }

  void campaign(RequestVoteRequestProto request) throws IOException {
    checkDisk();
    if (!local.mayCampaign()) {
      throw new IOException("this member could not serve as the leader");
    }
    checkPreVote(request);
    syncVote(request);
  }

  /** A leadership transfer has no pre-vote, so it is not held up. */
  private void checkPreVote(RequestVoteRequestProto request) throws IOException {
    if (request.getPreVote()) {
      liveness.checkPreVote(sender(request.getServerRequest()));
    }
  }

  private static int sender(RaftRpcRequestProto request) {
    return MemberId.parse(request.getRequestorId().toStringUtf8()).node();
  }

  /** Both the candidate and the voter call this before the vote leaves the node. */
  private void syncVote(RequestVoteRequestProto request) throws IOException {
    if (!request.getPreVote()) {
      local.syncVote();
    }
  }

  private byte[] exclusively(RaftNetwork.Handler handler, Frame frame) throws IOException {
    if (!writing.tryLock()) {
      throw new IOException("it is still writing an earlier request");
    }
    try {
      local.syncTerm();
      byte[] reply = handler.handle(frame);
      local.syncTerm();
      return reply;
    } finally {
      writing.unlock();
    }
  }

  private byte[] appendEntries(Frame frame) throws IOException {
    var request = AppendEntriesRequestProto.parseFrom(frame.body);
    checkAddressee(request.getServerRequest());
    AppendEntriesReplyProto reply = server.appendEntries(request);
    if (reply.getResult() != AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
      liveness.heardLeader(sender(request.getServerRequest()), request.getServerRequest().getTimeoutMs());
    }
    if (reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
      leaderCommit = new RaftRpc.Progress(request.getLeaderCommit(), System.nanoTime());
    }
    return reply.toByteArray();
  }

  private byte[] installSnapshot(Frame frame) throws IOException {
    var request = InstallSnapshotRequestProto.parseFrom(frame.body);
    checkAddressee(request.getServerRequest());
    int leader = sender(request.getServerRequest());
    if (!local.isReadyForSnapshot(leader, request.getSnapshotChunk().getTermIndex().getIndex())) {
      return InstallSnapshotReplyProto.newBuilder().setResult(InstallSnapshotResult.IN_PROGRESS).build()
          .toByteArray();
    }
    if (request.getSnapshotChunk().getRequestIndex() == 0) {
      transfer = request.getSnapshotChunk().getRequestId();
      local.beginSnapshotTransfer();
    } else if (!request.getSnapshotChunk().getRequestId().equals(transfer)) {
      throw new IOException("another snapshot transfer has begun");
    }
    return server.installSnapshot(request).toByteArray();
  }

  /** A new incarnation must not vote or acknowledge for an earlier one. */
  private void checkAddressee(RaftRpcRequestProto request) throws IOException {
    if (!request.getReplyId().equals(server.getId().toByteString())) {
      throw new IOException("it has lost its log and waits to rejoin the group");
    }
  }
}
