package io.pika.node.coordinator;

import io.pika.core.bytes.Bytes;
import io.pika.node.engine.task.Slot;
import io.pika.node.store.transaction.TransactionKeys;
import io.pika.node.transaction.keyspace.SlotReads;
import io.pika.node.transaction.keyspace.WriteSet;
import io.pika.node.transaction.participant.LockQueue;
import io.pika.node.transaction.participant.Participant;
import io.pika.node.transaction.participant.ParticipantStorage;
import io.pika.node.transaction.protocol.DecisionRow;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.Response;
import io.pika.node.transaction.protocol.TransactionId;
import io.pika.node.type.InMemoryKeySpace;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Hosts the real participant. Its keys and rows are replicated, so they survive a failover; its locks and waiters do not. */
final class SimulatedSlot implements ParticipantStorage {
  final InMemoryKeySpace keys = new InMemoryKeySpace(0);
  final NavigableMap<Bytes, byte[]> rows = new TreeMap<>();
  private final int number;
  private final Scheduler scheduler;
  private final Bug bug;
  private long tokens;
  Participant participant = new Participant(() -> ++tokens);

  /** Planted to test the checker. */
  enum Bug {
    NONE, FAILOVER_DROPS_PREPARED, RESOLVE_KEEPS_LOCK, RELEASE_DOES_NOT_VALIDATE
  }

  SimulatedSlot(int number, Scheduler scheduler, Bug bug) {
    this.number = number;
    this.scheduler = scheduler;
    this.bug = bug;
  }

  void failOver() {
    if (bug == Bug.FAILOVER_DROPS_PREPARED) {
      deleteRow(TransactionKeys.prepared());
    }
    participant = new Participant(() -> ++tokens);
    participant.recover(row(TransactionKeys.prepared()));
  }

  void receive(Message message, Consumer<Response> respond) {
    if (message instanceof Message.Lock lock && lock.waitMs() > 0 && !participant.admits(lock.id())) {
      participant.queue()
          .await(new Waiter(this, participant, lock, scheduler.nowMs() + lock.waitMs(), respond));
    } else {
      respond.accept(handle(message));
    }
  }

  private Response handle(Message message) {
    if (bug == Bug.RESOLVE_KEEPS_LOCK && message instanceof Message.Resolve(TransactionId id)
        && row(DecisionRow.key(id)) == null) {
      return Response.ABORTED;
    }
    Response response = participant.handle(message, this, scheduler.nowMs());
    participant.queue().advance();
    return bug == Bug.RELEASE_DOES_NOT_VALIDATE && message instanceof Message.Release
        ? Response.DONE
        : response;
  }

  private record Waiter(SimulatedSlot slot, Participant leader, Message.Lock lock, long deadlineMs,
      Consumer<Response> respond) implements LockQueue.Waiter {
    @Override
    public TransactionId transaction() {
      return lock.id();
    }

    @Override
    public void wake() {
      slot.scheduler.after(0, () -> {
        if (slot.participant.equals(leader)) {
          Response response = slot.handle(lock);
          leader.queue().leave(this);
          respond.accept(response);
        }
      });
    }

    @Override
    public void timedOut() {
      respond.accept(Response.BUSY);
    }
  }

  void tick(Recovery recovery) {
    Slot slot = new Slot(SimulatedCluster.TABLE, number);
    participant.expire(scheduler.nowMs());
    participant.queue().expire(scheduler.nowMs());
    participant.inDoubt(scheduler.nowMs()).ifPresent(row -> recovery.resolve(slot, row));
    rows.tailMap(Bytes.of(TransactionKeys.decisions())).entrySet().stream()
        .map(row -> DecisionRow.decode(row.getKey().array(), row.getValue())).toList()
        .forEach(decision -> recovery.sweep(slot, decision));
  }

  @Override
  public long nowMs() {
    return scheduler.nowMs();
  }

  @Override
  public int slot() {
    return number;
  }

  @Override
  public byte @Nullable [] row(byte[] key) {
    return rows.get(Bytes.of(key));
  }

  @Override
  public void putRow(byte[] key, byte[] value) {
    rows.put(Bytes.of(key), value);
  }

  @Override
  public void deleteRow(byte[] key) {
    rows.remove(Bytes.of(key));
  }

  @Override
  public boolean isTouched(Message.WatchedKey watched) {
    return false;
  }

  @Override
  public Bytes read(Bytes reads, long nowMs) {
    keys.setNowMs(nowMs);
    return Bytes.of(SlotReads.serve(keys, reads.array()));
  }

  @Override
  public void validate(Bytes writes, long nowMs) {
    var _ = WriteSet.decode(writes.array());
  }

  @Override
  public void apply(Bytes writes, long nowMs) {
    keys.setNowMs(nowMs);
    WriteSet.decode(writes.array()).applyTo(keys);
  }

  @Override
  public void onRollback(Runnable action) {
    // No write fails here.
  }
}
