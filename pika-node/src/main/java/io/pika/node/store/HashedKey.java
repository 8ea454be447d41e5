package io.pika.node.store;

import org.jspecify.annotations.Nullable;

/**
 * A slot-relative key with its {@link KeyHash}, and with what was found out about it: it is looked for ahead of its command, then by the
 * command in several tables, and then it is written. For one slot, and no longer than its lock is held. The array is shared.
 */
final class HashedKey {
  private final byte[] bytes;
  private final long hash;
  /** Where it was last in some {@link LayerIndex}: a guess, which is checked. */
  int place = -1;
  /** Its whole value below the layers, which holds where none of them says anything; null: not known. See {@link SlotReads}. */
  byte @Nullable [] stored;

  HashedKey(byte[] bytes, long hash) {
    this.bytes = bytes;
    this.hash = hash;
  }

  static HashedKey of(byte[] bytes) {
    return new HashedKey(bytes, KeyHash.of(bytes));
  }

  byte[] bytes() {
    return bytes;
  }

  long hash() {
    return hash;
  }
}
