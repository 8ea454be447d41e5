package io.pika.node.wal.transport;

import io.pika.node.wal.state.MemberId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's thread for one follower: sends entries, heartbeats or a snapshot, one request at a time. Ratis's default appender can
 * miss a wake-up, retries snapshots without a pause, and blocks a deposed leader for 5 s by taking the server's lock.
 *
 * <p>A follower is a spare while entries commit without it. A spare on the leader's machine gets its entries in bulk, so that it does not
 * take CPU and disk from the members that clients wait for. It gets them at once when a commit is late.
 */
final class FollowerAppender extends LogAppenderBase {
  private static final Logger LOGGER = LoggerFactory.getLogger(FollowerAppender.class);
  private static final Duration RETRY = Duration.ofMillis(100);
  private static final Duration BULK_INTERVAL = Duration.ofMillis(50);
  private static final Duration LATE_COMMIT = Duration.ofMillis(5);

  private final Semaphore wakeUps = new Semaphore(0);
  /** While false, entries are not loaded for the follower. */
  private boolean reachable = true;
  private final RaftRpc rpc;
  private final int node;
  private final int maxBatchBytes;
  private String loggedFailure = "";
  private boolean spare;
  private long sentNanos;

  FollowerAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower, RaftRpc rpc) {
    super(server, leader, follower);
    this.rpc = rpc;
    this.node = MemberId.parse(follower.getId().toString()).node();
    this.maxBatchBytes = RaftServerConfigKeys.Log.Appender
        .bufferByteLimit(server.getRaftServer().getProperties()).getSizeInt();
  }

  @Override
  public void notifyLogAppender() {
    wakeUps.release();
  }

  @Override
  public void run() throws InterruptedException, IOException {
    while (isRunning()) {
      wakeUps.drainPermits();
      if (!shouldSendAppendEntries()) {
        var _ = wakeUps.tryAcquire(getHeartbeatWaitTimeMs(), TimeUnit.MILLISECONDS);
        continue;
      }
      if (spare) {
        awaitBulk();
      }
      reachable = send();
      if (!reachable) {
        checkJoinTimeout();
        Thread.sleep(RETRY);
      }
    }
  }

  /** Must not fail: Ratis does not replace the thread of a member that is still joining, and the membership change would never end. */
  private boolean send() throws InterruptedException {
    try {
      SnapshotInfo snapshot = shouldInstallSnapshot();
      return snapshot == null ? sendEntries() : sendSnapshot(snapshot);
    } catch (IOException | RuntimeException failure) {
      if (isRunning() && !failure.toString().equals(loggedFailure)) {
        loggedFailure = failure.toString();
        LOGGER.warn("Cannot send the raft log to node {}, and will try again: {}", node, loggedFailure);
      }
      return false;
    }
  }

  /** Ratis gives up on a silent new member only while the group is idle, or on this call, which acknowledges nothing. */
  private void checkJoinTimeout() {
    if (isRunning() && getLeaderState().isFollowerBootstrapping(getFollower())) {
      getLeaderState().onFollowerSuccessAppendEntries(getFollower());
    }
  }

  private void awaitBulk() throws InterruptedException {
    while (System.nanoTime() - sentNanos < BULK_INTERVAL.toNanos()
        && getHeartbeatWaitTimeMs() > BULK_INTERVAL.toMillis()) {
      long newest = getRaftLog().getNextIndex() - 1;
      Thread.sleep(LATE_COMMIT);
      if (getRaftLog().getLastCommittedIndex() < newest) {
        return;
      }
    }
  }

  private boolean sendEntries() throws IOException {
    long newest = getRaftLog().getNextIndex() - 1;
    AppendEntriesRequestProto request = reachable && getHeartbeatWaitTimeMs() > 0
        ? nextBatch()
        : newAppendEntriesRequest(CallId.getAndIncrement(), true);
    // After a step-down the log may have changed while the request was built.
    if (!isRunning()) {
      return true;
    }
    resetHeartbeatTrigger();
    getFollower().updateLastRpcSendTime(request.getEntriesCount() == 0);
    if (request.getEntriesCount() > 0) {
      spare = false;
      sentNanos = System.nanoTime();
    }
    AppendEntriesReplyProto reply;
    try {
      reply = getServerRpc().appendEntries(request);
    } catch (IOException unreachable) {
      return false;
    }
    getFollower().updateLastRpcResponseTime();
    if (request.getEntriesCount() > 0 && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS) {
      long last = request.getEntriesList().getLast().getIndex();
      spare = last >= newest && !wasNeededFor(last) && rpc.isOnThisMachine(node)
          && !getLeaderState().isFollowerBootstrapping(getFollower());
    }
    return onReply(request.getEntriesList(), reply);
  }

  /** A snapshot may purge the entries at any time. Ratis's own batch buffer is unusable after such a failed read. */
  private AppendEntriesRequestProto nextBatch() throws IOException {
    long first = getFollower().getNextIndex();
    TermIndex previous = getPrevious(first);
    if (previous == null && first > RaftLog.LEAST_VALID_LOG_INDEX
        && first != getFollower().getSnapshotIndex() + 1) {
      throw new IOException("entry " + (first - 1) + " has been purged");
    }
    List<LogEntryProto> entries = new ArrayList<>();
    long end = getRaftLog().getNextIndex();
    long bytes = 0;
    for (long index = first; index < end; index++) {
      LogEntryProto entry = getRaftLog().get(index);
      if (entry == null) {
        throw new IOException("entry " + index + " has been purged");
      }
      bytes += entry.getSerializedSize();
      if (!entries.isEmpty() && (bytes > maxBatchBytes || getHeartbeatWaitTimeMs() <= 0)) {
        break;
      }
      entries.add(entry);
    }
    return getLeaderState().newAppendEntriesRequestProto(getFollower(), entries, previous,
        CallId.getAndIncrement());
  }

  /** The commit index lags the replies, so it alone would rarely single out the slower of two followers. */
  private boolean wasNeededFor(long index) {
    return getRaftLog().getLastCommittedIndex() < index
        && rpc.answeredBefore(node) < getServer().getRaftConf().getCurrentPeers().size() / 2;
  }

  private boolean onReply(List<LogEntryProto> sent, AppendEntriesReplyProto reply) {
    FollowerInfo follower = getFollower();
    return switch (reply.getResult()) {
      case SUCCESS -> {
        getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
        if (!sent.isEmpty()) {
          // Not the reply's nextIndex: the follower's log may go on with entries of a deposed leader.
          follower.updateMatchIndex(sent.getLast().getIndex());
          follower.setNextIndex(sent.getLast().getIndex() + 1);
          getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
        yield true;
      }
      case INCONSISTENCY -> {
        follower.setNextIndex(getNextIndexForInconsistency(sent.isEmpty() ? -1 : sent.getFirst().getIndex(),
            reply.getNextIndex()));
        yield true;
      }
      case NOT_LEADER, UNRECOGNIZED -> {
        getLeaderState().onFollowerTerm(follower, reply.getTerm());
        yield false;
      }
    };
  }

  private boolean sendSnapshot(SnapshotInfo snapshot) throws InterruptedException {
    FollowerInfo follower = getFollower();
    try {
      Iterator<InstallSnapshotRequestProto> chunks = newInstallSnapshotRequests(UUID.randomUUID().toString(),
          snapshot).iterator();
      while (chunks.hasNext()) {
        // Building a chunk takes the server's lock, which a leader that steps down holds while it waits for this thread.
        InstallSnapshotRequestProto chunk = CompletableFuture
            .supplyAsync(chunks::next, Thread::startVirtualThread).get();
        if (!isRunning()) {
          return false;
        }
        follower.updateLastRpcSendTime(false);
        InstallSnapshotReplyProto reply = getServerRpc().installSnapshot(chunk);
        follower.updateLastRpcResponseTime();
        if (reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED) {
          break;
        }
        if (reply.getResult() != InstallSnapshotResult.SUCCESS) {
          getLeaderState().onFollowerTerm(follower, reply.getTerm());
          return false;
        }
      }
    } catch (IOException | ExecutionException unreachableOrSnapshotReplaced) {
      return false;
    }
    follower.setSnapshotIndex(snapshot.getIndex());
    follower.setAttemptedToInstallSnapshot();
    return true;
  }

  @Override
  public long getCallId() { return CallId.get(); }

  @Override
  public Comparator<Long> getCallIdComparator() { return CallId.getComparator(); }
}
