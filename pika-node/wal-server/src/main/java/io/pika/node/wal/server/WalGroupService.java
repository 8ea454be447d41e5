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
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Answers clients' calls for one running member. Thread-safe. */
final class WalGroupService implements AutoCloseable {
  private static final int MAX_REPORTED_TABLES = 100;

  private final RaftMember member;
  private final GroupCommit commits;
  private final TailWaiters waiters = new TailWaiters();
  private final IntFunction<Share> shares;
  private volatile SpaceBudget budget;
  private volatile List<TableBacklog> largest = List.of();
  private volatile List<Integer> voters = List.of();
  private volatile WalStamp stamp;

  WalGroupService(RaftMember member, GroupCommit commits, Topology topology, long tableLimitBytes) {
    this.member = member;
    this.commits = commits;
    stamp = member.machine().stamp();
    shares = table -> Share.of(topology, table);
    budget = SpaceBudget.of(tableLimitBytes, List.of(), shares, Long.MAX_VALUE);
  }

  /** @param why for clients' error messages; empty if this member merely does not lead */
  static WalReply unavailable(String why) {
    return WalReply.newBuilder().setStatus(Status.UNAVAILABLE).setMessage(why).build();
  }

  CompletableFuture<WalReply> execute(WalCommand command) {
    if (!member.isLeader()) {
      return CompletableFuture.completedFuture(notLeader());
    }
    if (command.hasResume() && member.recovery() == 0) {
      // Its entry format may be above the feature level.
      return CompletableFuture.completedFuture(annotate(unavailable("it has not been recovered")));
    }
    if (!budget.admits(command)) {
      return CompletableFuture.completedFuture(annotate(unavailable("its disk is full")));
    }
    Share share = shares.apply(command.getTable());
    if (budget.isOverdrawn(share, command)) {
      return CompletableFuture
          .completedFuture(annotate(unavailable("too much of this tenant's log waits for upload")));
    }
    return commits.submit(share, command).thenApply(reply -> {
      if (!command.getAppend().isEmpty() || command.hasFragment()) {
        waiters.wake(command.getTable());
      }
      return annotate(reply);
    });
  }

  /** Blocks. */
  WalReply read(int table, long offset) {
    if (!member.isLeader()) {
      return notLeader();
    }
    try {
      WalReply reply = member.machine().read(table, offset);
      if (reply.getStatus() != Status.OK || !reply.getData().isEmpty()) {
        return reply;
      }
      // Committed bytes never change, but only a confirmed leader may say that there are no more.
      WalReply barrier = execute(WalCommand.newBuilder().setTable(table).setExtent(true).build()).join();
      return barrier.getStatus() == Status.OK ? member.machine().read(table, offset) : barrier;
    } catch (IOException error) {
      return unavailable("it cannot read its records");
    }
  }

  /** What this member has applied, whether or not it leads. Empty if it lacks the offset. Blocks. */
  ByteBuffer readApplied(int table, long offset) {
    try {
      return member.machine().read(table, offset).getData().asReadOnlyByteBuffer();
    } catch (IOException reportedByTheMember) {
      return ByteBuffer.allocate(0);
    }
  }

  /** Blocks. */
  WalReply follow(int table, long offset) {
    return waiters.poll(table, () -> {
      try {
        return member.isLeader() ? member.machine().read(table, offset) : notLeader();
      } catch (IOException error) {
        return unavailable("it cannot read its records");
      }
    });
  }

  WalReply backlog() {
    return member.isLeader()
        ? annotate(
            WalReply.newBuilder().setStatus(Status.OK).addAllExtents(member.machine().backlog()).build())
        : notLeader();
  }

  private WalReply notLeader() {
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
    member.noteSpace(budget);
    largest = tables.stream().limit(MAX_REPORTED_TABLES).toList();
    stamp = member.machine().stamp();
    List<MemberId> committed = member.voters();
    if (!committed.isEmpty()) {
      voters = committed.stream().map(MemberId::node).toList();
    }
  }

  WalGroupStatus.Builder status() {
    boolean leader = member.isLeader();
    return WalGroupStatus.newBuilder().setLeader(leader).setTerm(member.info().getCurrentTerm())
        .setAppliedIndex(Math.max(0, member.info().getLastAppliedIndex())).addAllVoters(voters)
        .setRetainedBytes(budget.retainedBytes()).addAllTables(leader ? largest : List.of())
        .setLog(member.isJoining() ? WalGroupStatus.Log.LOG_NONE : WalGroupStatus.Log.LOG_PRESENT)
        .setCatchingUp(!member.hasCaughtUp())
        .setRecovery(member.recovery()).setCompleteUntilMs(stamp.getTimeMs())
        .setCompleteUntilVersion(stamp.getTopologyVersion()).setError(error());
  }

  boolean isStalled() { return member.isStalled(); }

  boolean isDiskLow() { return budget.isDiskLow(); }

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
