package io.pika.node.transaction.participant;

import io.pika.core.bytes.Bytes;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.PreparedRow;
import org.jspecify.annotations.Nullable;

/**
 * A slot while it handles one message. All changes form one atomic record, and the response is sent only after everything it saw is
 * committed. Any method may throw; the host then rolls the message back.
 */
public interface ParticipantStorage {
  /** The leader's Unix time. */
  long nowMs();

  int slot();

  byte @Nullable [] row(byte[] key);

  /** The row does not exist yet. */
  void putRow(byte[] key, byte[] value);

  void deleteRow(byte[] key);

  boolean isTouched(Message.WatchedKey watched);

  /** Serves non-empty read requests. */
  Bytes read(Bytes reads, long nowMs);

  /** Throws unless {@link #apply} can succeed later. Changes nothing, and is called before the first change. */
  void validate(Bytes writes, long nowMs);

  /** Applies a non-empty write set. */
  void apply(Bytes writes, long nowMs);

  /** Applies a non-empty prepared write set. A storage whose slots can split must allow for a split since PREPARE. */
  default void commit(PreparedRow row) {
    apply(row.writes(), row.nowMs());
  }

  /** Runs the action if the message is rolled back. Later actions run first. */
  void onRollback(Runnable action);
}
