package io.pika.node.wal.state;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Holds each table's byte stream, and scratch streams under negative ids. Need not be durable between snapshots: the raft log is. One
 * caller at a time.
 */
public interface RecordStore {
  /** Replaces everything from the offset on. The offset is not beyond what was written. */
  void write(int table, long offset, ByteBuffer bytes) throws IOException;

  /** Exactly these bytes, which were written and are retained. */
  byte[] read(int table, long offset, int length) throws IOException;

  /** Bytes outside {@code [from, to)} are no longer needed. */
  void retain(int table, long from, long to) throws IOException;
}
