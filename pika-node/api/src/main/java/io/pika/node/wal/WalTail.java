package io.pika.node.wal;

import java.nio.ByteBuffer;

/** Delivers a table's log as it is committed. Thread-safe. */
public interface WalTail {
  /**
   * The next committed bytes, which may end inside a record.
   *
   * @param end of the log, a record boundary. It may be outdated during an election
   */
  record Chunk(ByteBuffer bytes, long end) {}

  /** Like {@link Wal#read}, but waits briefly for a commit instead of proving that there is none. */
  Chunk follow(int table, long offset) throws WalException;
}
