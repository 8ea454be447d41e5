package io.pika.node.store;

/** Has writers find no room in a store's write tier until it is closed. */
public final class FullTier implements AutoCloseable {
  private static final long BYTES = 1L << 40;

  private final TierRoom room;

  public FullTier(Store store) {
    room = store.room();
    room.grew(BYTES);
  }

  @Override
  public void close() {
    room.roundOver(BYTES);
  }
}
