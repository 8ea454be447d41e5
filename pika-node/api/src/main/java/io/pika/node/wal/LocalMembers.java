package io.pika.node.wal;

import io.pika.core.rpc.WalExecuteRequest;
import io.pika.core.rpc.WalReply;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The WAL members in this process. Committed bytes never change, so a follower's copy is as good as the leader's. */
public interface LocalMembers {
  LocalMembers NONE = (_, _, _) -> ByteBuffer.allocate(0);

  /** Like {@link Wal#read}, but empty whenever no local member has these bytes. Only the leader can tell why. */
  ByteBuffer read(int group, int table, long offset);

  /**
   * Hands a command to the local member. Null unless that is the group's only one, as in a standalone server. An append may be written and
   * synced on this thread, which must not be interrupted.
   */
  default @Nullable CompletableFuture<WalReply> execute(WalExecuteRequest request) {
    return null;
  }

  /** Whether the only member's disk has no room for any write. A writer otherwise learns that only by an append. Never blocks. */
  default boolean isDiskFull() {
    return false;
  }
}
