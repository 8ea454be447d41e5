package io.pika.node.store.memory;

import org.jspecify.annotations.Nullable;

/**
 * A slot-relative key with its {@link KeyHash}, and with what was found out about it: it is looked for ahead of its command, then by the
 * command in several tables, and then it is written. For one slot, and no longer than its lock is held. The array is shared.
 */
public final class HashedKey {
  private final byte[] bytes;
  private final long hash;
  /** Where it was last in some {@code MemtableIndex}: a guess, which is checked. */
  private int place = -1;
  /** Its whole value below the layers, which holds where none of them says anything; null: not known. See {@code SlotRowCache}. */
  private byte @Nullable [] stored;

  public HashedKey(byte[] bytes, long hash) {
    this.bytes = bytes;
    this.hash = hash;
  }

  public static HashedKey of(byte[] bytes) {
    return new HashedKey(bytes, KeyHash.of(bytes));
  }

  public byte[] bytes() {
    return bytes;
  }

  public long hash() {
    return hash;
  }

  public int place() {
    return place;
  }

  public void rememberPlace(int found) {
    place = found;
  }

  public byte @Nullable [] stored() {
    return stored;
  }

  public void rememberStored(byte @Nullable [] value) {
    stored = value;
  }
}
