package io.pika.node.store;

import java.util.ArrayDeque;

/**
 * Pages of layers that have gone to RocksDB, kept for the layers to come. A node that is written to fills thousands in a second, which
 * live for up to minutes: were they new ones, the collector would copy each of them, in pauses, before it takes it for an old one. Any
 * thread.
 */
final class Pages {
  static final int BYTES = 32 << 10;

  private final long most;
  private final ArrayDeque<byte[]> free = new ArrayDeque<>();

  /** @param bytes that are kept at most */
  Pages(long bytes) {
    this.most = bytes / BYTES;
  }

  /** Anything may be in it. */
  synchronized byte[] take() {
    byte[] page = free.pollLast();
    return page == null ? new byte[BYTES] : page;
  }

  /** Nobody may look at it any more. One of another length is let go. */
  synchronized void give(byte[] page) {
    if (page.length == BYTES && free.size() < most) {
      free.addLast(page);
    }
  }
}
