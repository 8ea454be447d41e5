package io.pika.node.transaction.protocol;

import io.pika.core.bytes.Bytes;

/**
 * A write set that awaits its primary's decision. A slot has at most one, and is locked on every leader while it does.
 *
 * <pre>| version 1 | id 16 | slot 4 | primary 4 | nowMs 8 | length 4 | write set | in version 2: primaryTable 4 |</pre>
 *
 * @param slot where it was prepared; a split copies the row to the child
 * @param nowMs the time at which the write set is applied
 * @param primaryTable see {@link Message.Prepare}
 */
public record PreparedRow(TransactionId id, int slot, int primary, long nowMs, Bytes writes,
    int primaryTable) {
  public PreparedRow(TransactionId id, int slot, int primary, long nowMs, Bytes writes) {
    this(id, slot, primary, nowMs, writes, Message.SAME_TABLE);
  }

  public byte[] encode() {
    return new FieldWriter().putByte(Fields.rowVersion(primaryTable)).putId(id).putInt(slot).putInt(primary)
        .putLong(nowMs)
        .putBytes(writes).putOtherTable(primaryTable).toArray();
  }

  /** Throws {@link IllegalArgumentException} if the value is damaged or has an unknown version. */
  public static PreparedRow decode(byte[] value) {
    return Fields.parseRow(value,
        (in, table) -> new PreparedRow(Fields.id(in), in.getInt(), in.getInt(), in.getLong(),
            Fields.bytes(in), table.getAsInt()));
  }
}
