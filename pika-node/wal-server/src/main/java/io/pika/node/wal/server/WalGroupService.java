package io.pika.node.wal.server;

import io.pika.core.rpc.TableBacklog;
import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalGroupStatus;
import io.pika.core.rpc.WalReply;
import io.pika.core.rpc.WalReply.Status;
import io.pika.core.rpc.WalStamp;
import io.pika.core.topology.Topology;
import io.pika.node.fairness.Share;
import io.pika.node.wal.state.MemberId;
import io.pika.node.wal.state.WalState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Answers clients' calls for one running member. Thread-safe. */
final class WalGroupService implements AutoCloseable {
  private static final int MAX_REPORTED_TABLES = 100;
  private static final String DISK_FULL = "its disk is full";

  private final WalMember member;
  /** Null in a cluster. */
  private final @Nullable SoleMember sole;
  private final GroupCommit commits;
  private final TailWaiters waiters = new TailWaiters();
  private final IntFunction<Share> shares;
  private volatile SpaceBudget budget;
  private volatile List<TableBacklog> largest = List.of();
  private volatile List<Integer> voters = List.of();
  private volatile WalStamp stamp;

  WalGroupService(int group, WalMember member, WalMetrics metrics, Topology topology, long tableLimitBytes) {
    this.member = member;
    this.sole = member instanceof SoleMember alone ? alone : null;
    stamp = member.machine().stamp();
    shares = table -> Share.of(topology, table);
    budget = SpaceBudget.of(tableLimitBytes, List.of(), shares, Long.MAX_VALUE);
    commits = new GroupCommit(group, this::propose,
        sole == null ? GroupCommit.Commits.LATER : GroupCommit.Commits.BEFORE_RETURNING, metrics);
  }

  /** @param why for clients' error messages; empty if this member merely does not lead */
  static WalReply unavailable(String why) {
    return WalReply.newBuilder().setStatus(Status.UNAVAILABLE).setMessage(why).build();
  }

  /** Does not wait for a disk or a peer. */
  CompletableFuture<WalReply> execute(WalCommand command) {
    return execute(command, sole == null ? commits::submit : commits::enqueue);
  }

  /** Like {@link #execute}, but a sole member may write and sync on this thread, which must not be interrupted. */
  CompletableFuture<WalReply> executeOnCaller(WalCommand command) {
    return execute(command, commits::submit);
  }

  private CompletableFuture<WalReply> execute(WalCommand command,
      BiFunction<Share, WalCommand, CompletableFuture<WalReply>> commit) {
    if (answersAlone() && WalState.isQuery(command)) {
      return CompletableFuture.completedFuture(query(command));
    }
    if (!member.isLeader()) {
      return CompletableFuture.completedFuture(notLeader());
    }
    if (command.hasResume() && member.recovery() == 0) {
      // Its entry format may be above the feature level.
      return CompletableFuture.completedFuture(annotate(unavailable("it has not been recovered")));
    }
    if (!(sole == null ? budget.admits(command) : sole.space().admits(command, budget.freeBytes()))) {
      return CompletableFuture.completedFuture(annotate(unavailable(DISK_FULL)));
    }
    Share share = shares.apply(command.getTable());
    if (budget.isOverdrawn(share, command)) {
      return CompletableFuture
          .completedFuture(annotate(unavailable("too much of this tenant's log waits for upload")));
    }
    return commit.apply(share, command).thenApply(reply -> {
      if (!command.getAppend().isEmpty() || command.hasFragment()) {
        waiters.wake(command.getTable());
      }
      return annotate(reply);
    });
  }

  private boolean answersAlone() {
    return sole != null && sole.isCurrent();
  }

  private boolean servesReads() {
    return answersAlone() || member.isLeader();
  }

  private WalReply query(WalCommand command) {
    try {
      return annotate(member.machine().query(command));
    } catch (IOException error) {
      return unavailable("it cannot read its records");
    }
  }

  /** A sole member checks its disk for each entry, because another program can fill it between two refreshes. */
  private CompletableFuture<List<WalReply>> propose(List<WalCommand> entry) {
    if (sole != null) {
      long freeBytes = sole.space().freeBytes();
      budget = budget.withFreeBytes(freeBytes);
      if (!sole.space().makeRoom(entry, freeBytes)) {
        return CompletableFuture.failedFuture(new IOException(DISK_FULL));
      }
    }
    return member.propose(entry);
  }

  private WalReply readState(int table, long offset) throws IOException {
    return answersAlone()
        ? member.machine().readEvenIfFailed(table, offset)
        : member.machine().read(table, offset);
  }

  /** Blocks. */
  WalReply read(int table, long offset) {
    if (!servesReads()) {
      return notLeader();
    }
    try {
      WalReply reply = readState(table, offset);
      if (reply.getStatus() != Status.OK || !reply.getData().isEmpty()) {
        return reply;
      }
      // Committed bytes never change, but only a confirmed leader may say that there are no more.
      WalReply barrier = execute(WalCommand.newBuilder().setTable(table).setExtent(true).build()).join();
      return barrier.getStatus() == Status.OK ? readState(table, offset) : barrier;
    } catch (IOException error) {
      return unavailable("it cannot read its records");
    }
  }

  /** What this member has applied, whether or not it leads. Empty if it lacks the offset. Blocks. */
  ByteBuffer readApplied(int table, long offset) {
    try {
      return readState(table, offset).getData().asReadOnlyByteBuffer();
    } catch (IOException reportedByTheMember) {
      return ByteBuffer.allocate(0);
    }
  }

  /** Blocks. */
  WalReply follow(int table, long offset) {
    return waiters.poll(table, () -> {
      try {
        return servesReads() ? readState(table, offset) : notLeader();
      } catch (IOException error) {
        return unavailable("it cannot read its records");
      }
    });
  }

  WalReply backlog() {
    return servesReads()
        ? annotate(
            WalReply.newBuilder().setStatus(Status.OK).addAllExtents(member.machine().backlog()).build())
        : notLeader();
  }

  private WalReply notLeader() {
    if (sole != null && budget.isDiskFull()) {
      return annotate(unavailable(DISK_FULL));
    }
    return annotate(unavailable(member.isJoining() ? "it has no complete log and waits to join" : ""));
  }

  /** Adds what is not part of the replicated state. */
  private WalReply annotate(WalReply reply) {
    WalReply.Builder annotated = reply.toBuilder();
    if (reply.getStatus() == Status.UNAVAILABLE) {
      annotated.setLeader(member.leader());
    }
    annotated.getExtentsBuilderList()
        .forEach(extent -> extent.setLimitBytes(budget.limitBytes(shares.apply(extent.getTable()))));
    return annotated.build();
  }

  /** Recomputes the limit, and the parts of the status that need a lock. */
  void refresh(long freeBytes) {
    List<TableBacklog> tables = member.machine().backlog().stream()
        .map(extent -> TableBacklog.newBuilder().setTable(extent.getTable())
            .setRetainedBytes(extent.getEnd() - extent.getStart()).build())
        .sorted(Comparator.comparingLong(TableBacklog::getRetainedBytes).reversed()).toList();
    budget = SpaceBudget.of(budget.tableLimitBytes(), tables, shares, freeBytes);
    if (member instanceof RaftMember raft) {
      raft.noteSpace(budget);
    }
    largest = tables.stream().limit(MAX_REPORTED_TABLES).toList();
    stamp = member.machine().stamp();
    List<MemberId> committed = member.voters();
    if (!committed.isEmpty()) {
      voters = committed.stream().map(MemberId::node).toList();
    }
  }

  WalGroupStatus.Builder status() {
    boolean leader = member.isLeader();
    return WalGroupStatus.newBuilder().setLeader(leader).setTerm(member.term())
        .setAppliedIndex(Math.max(0, member.machine().appliedIndex())).addAllVoters(voters)
        .setRetainedBytes(budget.retainedBytes()).addAllTables(leader ? largest : List.of())
        .setLog(member.isJoining() ? WalGroupStatus.Log.LOG_NONE : WalGroupStatus.Log.LOG_PRESENT)
        .setCatchingUp(!member.hasCaughtUp())
        .setRecovery(member.recovery()).setCompleteUntilMs(stamp.getTimeMs())
        .setCompleteUntilVersion(stamp.getTopologyVersion()).setError(error());
  }

  boolean isStalled() { return !member.stall().isEmpty(); }

  boolean isDiskLow() { return budget.isDiskLow(); }

  boolean isDiskFull() { return budget.isDiskFull(); }

  /** Has the writers refuse all writes, until the next {@link #refresh}. */
  void stopWriters() {
    budget = budget.withFreeBytes(0);
  }

  private String error() {
    String stall = member.stall();
    if (!stall.isEmpty()) {
      return stall;
    }
    if (member.isJoining()) {
      // The leader may still list this node as a voter, meaning an earlier incarnation.
      return "this node is not a voter and waits for the leader";
    }
    return budget.isDiskLow() ? "the WAL's disk is almost full" : "";
  }

  @Override
  public void close() {
    commits.close();
  }
}
