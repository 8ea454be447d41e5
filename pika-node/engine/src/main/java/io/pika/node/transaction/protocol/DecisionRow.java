package io.pika.node.transaction.protocol;

import io.pika.node.store.transaction.TransactionKeys;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The primary's proof that a transaction has committed. Aborts are not stored.
 *
 * <pre>| version 1 | decidedAtMs 8 | slotCount 4 | count 4 | slot 4, for each participant | in version 2: participantTable 4 |</pre>
 *
 * @param id stored in the row's key
 * @param decidedAtMs by the primary's clock
 * @param slotCount of the table when the transaction began; any slot from there on may have inherited a prepared row in a split
 * @param participants the slots that must have committed before this row is deleted
 * @param participantTable see {@link Message.Decide}
 */
public record DecisionRow(TransactionId id, long decidedAtMs, int slotCount, List<Integer> participants,
    int participantTable) {
  public DecisionRow(TransactionId id, long decidedAtMs, int slotCount, List<Integer> participants) {
    this(id, decidedAtMs, slotCount, participants, Message.SAME_TABLE);
  }

  public DecisionRow {
    participants = List.copyOf(participants);
  }

  public static byte[] key(TransactionId id) {
    FieldWriter out = new FieldWriter();
    out.reserve(TransactionKeys.PREFIX_BYTES).put(TransactionKeys.decisions());
    return out.putId(id).toArray();
  }

  public static TransactionId idOf(byte[] key) {
    return Fields.id(ByteBuffer.wrap(key).position(TransactionKeys.PREFIX_BYTES));
  }

  public byte[] encode() {
    return new FieldWriter().putByte(Fields.rowVersion(participantTable)).putLong(decidedAtMs)
        .putInt(slotCount)
        .putList(participants, FieldWriter::putInt).putOtherTable(participantTable).toArray();
  }

  /** Throws {@link IllegalArgumentException} if the value is damaged or has an unknown version. */
  public static DecisionRow decode(byte[] key, byte[] value) {
    return Fields.parseRow(value,
        (in, table) -> new DecisionRow(idOf(key),
            in.getLong(), in.getInt(),
            Fields.list(in, ByteBuffer::getInt), table.getAsInt()));
  }
}
