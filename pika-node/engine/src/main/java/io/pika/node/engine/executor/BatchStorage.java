package io.pika.node.engine.executor;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.task.SlotTask;
import io.pika.node.store.Batch;
import io.pika.node.store.InternalKeys;
import io.pika.node.store.SplitKeySpace;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.node.transaction.keyspace.SlotReads;
import io.pika.node.transaction.keyspace.WriteSet;
import io.pika.node.transaction.participant.ParticipantStorage;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.PreparedRow;
import org.jspecify.annotations.Nullable;

/** A participant's storage within the running command of a batch. */
final class BatchStorage implements ParticipantStorage {
  private final Batch batch;
  private final SlotTask task;
  private final InternalKeys rows;

  BatchStorage(Batch batch, SlotTask task) {
    this.batch = batch;
    this.task = task;
    this.rows = new InternalKeys(batch, task.table(), task.slot());
  }

  @Override
  public long nowMs() {
    return batch.nowMs();
  }

  @Override
  public int slot() {
    return task.slot();
  }

  @Override
  public byte @Nullable [] row(byte[] key) {
    return rows.get(key);
  }

  @Override
  public void putRow(byte[] key, byte[] value) {
    rows.addTransactionRow(key, value);
  }

  @Override
  public void deleteRow(byte[] key) {
    rows.delete(key);
  }

  @Override
  public boolean isTouched(Message.WatchedKey watched) {
    return batch.isTouched(watched.key().array(), watched.stamp());
  }

  @Override
  public Bytes read(Bytes reads, long nowMs) {
    return Bytes.of(rows.<byte[]>readAt(nowMs, keys -> SlotReads.serve(keys, reads.array())));
  }

  /** A trial run also fetches what the commit will read. */
  @Override
  public void validate(Bytes writes, long nowMs) {
    apply(writes, nowMs);
    batch.drop();
    batch.begin(task.table(), task.slot(), task.epoch());
  }

  @Override
  public void apply(Bytes writes, long nowMs) {
    rows.writeAt(nowMs, WriteSet.decode(writes.array())::applyTo);
  }

  @Override
  public void commit(PreparedRow row) {
    rows.writeAt(row.nowMs(),
        keys -> WriteSet.decode(row.writes().array()).applyTo(SplitKeySpace.of(batch, keys, row.slot())));
  }

  @Override
  public void onRollback(Runnable action) {
    batch.onUndo(action);
  }

  /** Reads and writes the message's keys without the participant, in a command that the caller drops. */
  void dryRun(Message message) {
    switch (message) {
      case Message.Lock lock -> read(lock.reads(), Math.max(lock.nowMs(), nowMs()));
      case Message.Read read -> read(read.reads(), read.nowMs());
      case Message.Prepare prepare -> apply(prepare.writes(), prepare.nowMs());
      case Message.Decide decide -> apply(decide.writes(), decide.nowMs());
      case Message.Commit _ -> {
        byte[] value = row(TransactionKeys.prepared());
        if (value != null) {
          PreparedRow prepared = PreparedRow.decode(value);
          apply(prepared.writes(), prepared.nowMs());
        }
      }
      case Message.Release _,Message.Abort _,Message.Resolve _,Message.Forget _ -> {
      }
    }
  }
}
