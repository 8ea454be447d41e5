package io.pika.node.engine.executor;

/** A cross-slot transaction holds the slot. Nothing was done; the work waits in {@link LockWaits}. */
final class SlotLockedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  SlotLockedException() {
    super("the slot is locked by a transaction", null, false, false);
  }
}
