package io.pika.node.wal.server;

import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalMemberStatus;
import io.pika.core.rpc.WalReply;
import io.pika.core.topology.Topology;
import io.pika.node.wal.disk.MemberDirectory;
import io.pika.node.wal.disk.SegmentFiles;
import io.pika.node.wal.state.WalFormat;
import io.pika.node.wal.transport.RaftTransport;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** One running member of a WAL group. Thread-safe. */
final class RaftMember extends RatisHost<WalStateMachine> implements WalMember {
  private final Topology topology;
  private final int recovery;
  private volatile boolean hasSpace;
  /** The first commit index that a leader has announced to this member. Later ones would run away under load. */
  private volatile long catchUpIndex = Long.MAX_VALUE;

  RaftMember(MemberDirectory directory, List<Integer> founders, RaftTransport transport)
      throws IOException {
    super(directory, founders, transport,
        snapshots -> new WalStateMachine(new SegmentFiles(directory.records()),
            snapshots, () -> WalStateMachine.Format.allowedBy(transport.topology())));
    topology = transport.topology();
    recovery = directory.recovery();
  }

  @Override
  public WalMemberStatus status() {
    return super.status().toBuilder().setRecovery(recovery).setHasSpace(hasSpace && !isStalled()).build();
  }

  void noteSpace(SpaceBudget budget) {
    hasSpace = budget.canTakeOver();
  }

  /** Whether it has led, or applied what was committed when a leader first reached it. Its log on disk proves neither. */
  @Override
  public boolean hasCaughtUp() {
    if (catchUpIndex == Long.MAX_VALUE) {
      rpc().leaderCommit().ifPresent(commit -> catchUpIndex = commit.index());
    }
    if (isLeader()) {
      catchUpIndex = -1;
    }
    return info().getLastAppliedIndex() >= catchUpIndex;
  }

  @Override
  public long term() {
    return info().getCurrentTerm();
  }

  @Override
  public int recovery() {
    return recovery;
  }

  @Override
  public CompletableFuture<List<WalReply>> propose(List<WalCommand> commands) {
    try {
      return commit(WalFormat.encodeEntry(WalStateMachine.stamped(commands, topology)))
          .thenApply(reply -> ((WalStateMachine.Replies) reply).all());
    } catch (IOException error) {
      return CompletableFuture.failedFuture(error);
    }
  }
}
