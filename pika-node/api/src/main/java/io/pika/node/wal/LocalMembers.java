package io.pika.node.wal;

import java.nio.ByteBuffer;

/** The WAL members in this process. Committed bytes never change, so a follower's copy is as good as the leader's. */
public interface LocalMembers {
  LocalMembers NONE = (_, _, _) -> ByteBuffer.allocate(0);

  /** Like {@link Wal#read}, but empty whenever no local member has these bytes. Only the leader can tell why. */
  ByteBuffer read(int group, int table, long offset);
}
