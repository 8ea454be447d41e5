package io.pika.node.server.local;

import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.ReplySize;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bytes of one connection's replies that are made and wait for the log or for followers. Its limits of output do not see them yet, and a pipeline
 * of large values would fill the heap within the second that a disk or a follower may take. Any thread.
 */
public final class DelayedReplyBytes {
  private static final long MOST_BYTES = 8 << 20;
  /** Shorter ones are bounded by how many requests a connection may have under way. */
  private static final long LEAST_COUNTED = 2 << 10;

  private final AtomicLong bytes = new AtomicLong();
  private final Runnable whenRoom;

  /** @param whenRoom on any thread, when there was none */
  public DelayedReplyBytes(Runnable whenRoom) {
    this.whenRoom = whenRoom;
  }

  /** Whether more commands may run. */
  public boolean hasRoom() {
    return bytes.get() < MOST_BYTES;
  }

  /** Returns what {@link #remove} wants. One in pieces is not made yet. */
  public long add(Reply reply) {
    return reply instanceof Reply.InPieces ? 0 : add(ReplySize.of(reply));
  }

  public long add(long size) {
    if (size < LEAST_COUNTED) {
      return 0;
    }
    bytes.addAndGet(size);
    return size;
  }

  public void remove(long counted) {
    if (counted > 0) {
      long left = bytes.addAndGet(-counted);
      if (left < MOST_BYTES && left + counted >= MOST_BYTES) {
        whenRoom.run();
      }
    }
  }
}
