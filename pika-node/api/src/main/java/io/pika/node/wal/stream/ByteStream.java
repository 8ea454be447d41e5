package io.pika.node.wal.stream;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A connection on which every call has a deadline, as a reading of {@link System#nanoTime}. One thread may read while another writes.
 * An interrupt ends a wait like a deadline, and leaves the thread's interrupt status set.
 */
interface ByteStream extends AutoCloseable {
  /** Reads at least one byte, or returns false at the deadline. The end of the stream is an exception. */
  boolean read(ByteBuffer into, long deadline) throws IOException;

  /** Writes all bytes or throws, after which the stream must be closed. With a deadline in the past it never waits. */
  void write(ByteBuffer bytes, long deadline) throws IOException;

  /** Any thread. Ends a read that is waiting. */
  @Override
  void close();
}
