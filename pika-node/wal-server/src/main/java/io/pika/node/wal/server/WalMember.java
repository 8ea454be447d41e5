package io.pika.node.wal.server;

import io.pika.core.rpc.WalCommand;
import io.pika.core.rpc.WalReply;
import io.pika.node.wal.state.MemberId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** This node's running member of a WAL group. Thread-safe, and only {@link #propose} and {@link #close} may block. */
sealed interface WalMember extends Compaction.Host, AutoCloseable permits RaftMember, SoleMember {
  @Override
  WalStateMachine machine();

  /** Commits one entry. If the future fails, the outcome is unknown. */
  CompletableFuture<List<WalReply>> propose(List<WalCommand> commands);

  /** It leads, and has applied everything that earlier leaders committed. */
  boolean isLeader();

  /** Node id; 0 if unknown. */
  int leader();

  long term();

  /** Empty while a change of members is in progress. */
  List<MemberId> voters();

  /** It has no complete log, and waits for a leader to add it. */
  boolean isJoining();

  boolean hasCaughtUp();

  /** The number of the group's last recovery. */
  int recovery();

  /** Names the stalled disk; empty while the disk answers. */
  String stall();

  @Override
  void close() throws IOException;
}
