package io.pika.node.store;

import io.pika.node.store.memory.HashedKey;
import io.pika.node.store.memtable.Memtable;
import java.util.Arrays;

/**
 * Keys with the values that {@link StringsInPlace} has written over, kept until the log has the new ones. It serves one batch after the other
 * of one thread, so that nothing is allocated for what is hardly ever needed.
 */
public final class Overwritten {
  private static final int BYTES = 256 << 10;
  private static final int MOST = 1024;

  private final byte[] bytes = new byte[BYTES];
  /** Where each key begins, then where its value does; behind the last one, where that ends. */
  private final int[] bounds = new int[2 * MOST + 1];
  private int newest;

  void clear() {
    newest = 0;
  }

  boolean hasRoom(int length) {
    return newest < 2 * MOST && bounds[newest] + length <= BYTES;
  }

  /** A key with its value right behind it. */
  void keep(byte[] page, int keyFrom, int valueFrom, int valueTo) {
    int at = bounds[newest];
    System.arraycopy(page, keyFrom, bytes, at, valueTo - keyFrom);
    bounds[++newest] = at + valueFrom - keyFrom;
    bounds[++newest] = at + valueTo - keyFrom;
  }

  /** Puts the newest one back, and forgets it. */
  void restore(Memtable layer) {
    newest -= 2;
    layer.restore(HashedKey.of(Arrays.copyOfRange(bytes, bounds[newest], bounds[newest + 1])),
        Arrays.copyOfRange(bytes, bounds[newest + 1], bounds[newest + 2]));
  }
}
