package io.pika.node.backup;

import io.pika.node.log.RecordView;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.node.transaction.protocol.DecisionRow;
import io.pika.node.transaction.protocol.PreparedRow;
import io.pika.node.transaction.protocol.TransactionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** A step of two-phase commit, as a log record or a stored row shows it. */
sealed interface CommitStep {
  record Prepare(TransactionId id, int primary) implements CommitStep {}

  record Decide(TransactionId id, List<Integer> participants) implements CommitStep {}

  record Commit() implements CommitStep {}

  /** Deletes the prepared row and changes no data: an abort, or the commit of writes without effects. */
  record Discard() implements CommitStep {}

  record Forget(TransactionId id) implements CommitStep {}

  /** Whether a slot-relative key is that of a prepared row or a decision. */
  static boolean isRow(ByteBuffer key) {
    return key.get(0) == InternalKeys.PREFIX
        && (TransactionKeys.isPrepared(bytes(key)) || TransactionKeys.isDecision(bytes(key)));
  }

  /** The step that wrote a row. */
  static CommitStep ofRow(byte[] key, byte[] value) {
    if (TransactionKeys.isPrepared(key)) {
      PreparedRow row = PreparedRow.decode(value);
      return new Prepare(row.id(), row.primary());
    }
    DecisionRow row = DecisionRow.decode(key, value);
    return new Decide(row.id(), row.participants());
  }

  /** Empty for an ordinary record. */
  static List<CommitStep> in(RecordView record) {
    Finder finder = new Finder();
    record.replay(finder);
    if (finder.deletesPrepared) {
      finder.steps.add(finder.changesData ? new Commit() : new Discard());
    }
    return finder.steps;
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  final class Finder implements RecordView.Effects {
    private final List<CommitStep> steps = new ArrayList<>();
    private boolean deletesPrepared;
    private boolean changesData;

    @Override
    public void put(ByteBuffer key, ByteBuffer value) {
      if (isRow(key)) {
        steps.add(ofRow(bytes(key), bytes(value)));
      } else {
        changesData = true;
      }
    }

    @Override
    public void delete(ByteBuffer key) {
      if (!isRow(key)) {
        changesData = true;
      } else if (TransactionKeys.isPrepared(bytes(key))) {
        deletesPrepared = true;
      } else {
        steps.add(new Forget(DecisionRow.idOf(bytes(key))));
      }
    }

    @Override
    public void deleteRange(ByteBuffer from, ByteBuffer to) {
      changesData = true;
    }
  }
}
