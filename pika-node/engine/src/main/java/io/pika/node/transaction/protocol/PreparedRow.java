package io.pika.node.transaction.protocol;

import io.pika.core.bytes.Bytes;

/**
 * A write set that awaits its primary's decision. A slot has at most one, and is locked on every leader while it does.
 *
 * <pre>| version 1 | id 16 | slot 4 | primary 4 | nowMs 8 | length 4 | write set |</pre>
 *
 * @param slot where it was prepared; a split copies the row to the child
 * @param nowMs the time at which the write set is applied
 */
public record PreparedRow(TransactionId id, int slot, int primary, long nowMs, Bytes writes) {
  private static final int VERSION = 1;

  public byte[] encode() {
    return new FieldWriter().putByte(VERSION).putId(id).putInt(slot).putInt(primary).putLong(nowMs)
        .putBytes(writes).toArray();
  }

  /** Throws {@link IllegalArgumentException} if the value is damaged or has an unknown version. */
  public static PreparedRow decode(byte[] value) {
    return Fields.parse(value, VERSION,
        in -> new PreparedRow(Fields.id(in), in.getInt(), in.getInt(), in.getLong(), Fields.bytes(in)));
  }
}
