package io.pika.node.raft;

import io.pika.core.model.RaftEpoch;
import io.pika.core.model.RaftGroup;
import io.pika.core.model.SlotRange;
import io.pika.core.topology.Topology;
import io.pika.node.engine.spi.Followers;
import io.pika.proxy.peer.PeerTimer;
import io.pika.proxy.protocol.Reply;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** Lets the replies of raft tables wait for their groups, and passes those of other tables on. */
final class RaftFollowers implements Followers {
  private static final long COUNT_POLL_MS = 10;

  private final Topology topology;
  private final RaftNode node;
  private final Followers binlog;
  private final PeerTimer timer;

  RaftFollowers(Topology topology, RaftNode node, Followers binlog, PeerTimer timer) {
    this.topology = topology;
    this.node = node;
    this.binlog = binlog;
    this.timer = timer;
  }

  /** A raft table has {@code acks majority}. */
  @Override
  public boolean areAsked() {
    return topology.hasAcks();
  }

  @Override
  public boolean mustHave(int table, int slot, long position) {
    SlotRange range = GroupLayout.rangeOf(topology, table, slot);
    if (range == null) {
      return binlog.mustHave(table, slot, position);
    }
    LeaderTerm term = node.term(range, range.epoch());
    if (term != null && position > term.committedPosition() && position != Long.MAX_VALUE) {
      // The commit need not wait for the node log's own sync.
      term.wake();
    }
    return term == null || !term.isConfirmed(position);
  }

  /** A raft leader without a quorum steps down instead. */
  @Override
  public Reply.@Nullable Err tooFew(int table, int slot) {
    return GroupLayout.rangeOf(topology, table, slot) == null ? binlog.tooFew(table, slot) : null;
  }

  @Override
  public boolean isWritable(int table, int slot) {
    return GroupLayout.rangeOf(topology, table, slot) != null || binlog.isWritable(table, slot);
  }

  @Override
  public int commitGroup(int table, int slot) {
    SlotRange range = GroupLayout.rangeOf(topology, table, slot);
    return range == null ? binlog.commitGroup(table, slot) : range.from();
  }

  @Override
  public void whenKept(int table, int from, int to, long position, Kept then) {
    whenKept(table, from, to, 0, position, then);
  }

  /** Slots with equal epochs can be in different groups, so it waits for one range after the other. */
  @Override
  public void whenKept(int table, int from, int to, long epoch, long position, Kept then) {
    SlotRange range = GroupLayout.rangeOf(topology, table, from);
    if (range == null && !RaftEpoch.isRaft(epoch)) {
      binlog.whenKept(table, from, to, position, then);
      return;
    }
    LeaderTerm term = range == null ? null : node.term(range, epoch == 0 ? range.epoch() : epoch);
    if (range == null || term == null) {
      then.settled(LeaderTerm.DEPOSED);
      return;
    }
    term.await(position, to <= range.to() ? then : error -> {
      if (error == null) {
        whenKept(table, range.to() + 1, to, epoch, position, then);
      } else {
        then.settled(error);
      }
    });
  }

  @Override
  public void whenFollowed(int table, int from, int to, long position, int followers, long timeoutMs,
      IntConsumer then) {
    SlotRange range = GroupLayout.rangeOf(topology, table, from);
    if (range == null) {
      binlog.whenFollowed(table, from, to, position, followers, timeoutMs, then);
      return;
    }
    long deadlineMs = timer.nowMs() + timeoutMs;
    RaftGroup group = range.asRaft().group();
    whenKept(table, from, to, position, error -> {
      RunningMember member = node.member(range);
      if (error != null || member == null) {
        then.accept(NOT_LED_HERE);
      } else {
        IntSupplier matching = member.followersAtCommit();
        poll(() -> Math.max(group.majority() - 1, matching.getAsInt()),
            Math.min(followers, group.members().size() - 1), deadlineMs, then);
      }
    });
  }

  private void poll(IntSupplier followers, int wanted, long deadlineMs, IntConsumer then) {
    int count = followers.getAsInt();
    if (count >= wanted || timer.nowMs() >= deadlineMs) {
      then.accept(count);
    } else {
      timer.after(COUNT_POLL_MS, () -> poll(followers, wanted, deadlineMs, then));
    }
  }
}
