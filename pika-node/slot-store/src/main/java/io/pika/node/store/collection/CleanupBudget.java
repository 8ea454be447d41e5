package io.pika.node.store.collection;

/** Bounds one step of a {@code Cleanup}, which holds the slot's lock. The first element always fits. */
public final class CleanupBudget {
  private static final int ELEMENTS_PER_TURN = 1024;
  private static final int BYTES_PER_ELEMENT = 1024;

  private int left;

  /** @param keys how many keys share the expirer's turn in the slot */
  public CleanupBudget(int keys) {
    this.left = Math.ceilDiv(ELEMENTS_PER_TURN, keys);
  }

  /** False: this element has to wait for the next step. */
  boolean take(byte[] name) {
    if (left <= 0) {
      return false;
    }
    left -= 1 + name.length / BYTES_PER_ELEMENT;
    return true;
  }
}
