package io.pika.node.store.flush;

import io.pika.node.store.Store;

/** Has writers find no room in a store's write tier until it is closed. */
public final class FullWriteBuffer implements AutoCloseable {
  private static final long BYTES = 1L << 40;

  private final WriteStallController room;

  public FullWriteBuffer(Store store) {
    room = store.room();
    room.grew(BYTES);
  }

  @Override
  public void close() {
    room.roundOver(BYTES);
  }
}
