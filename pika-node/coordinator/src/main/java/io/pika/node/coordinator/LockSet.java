package io.pika.node.coordinator;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.Table;
import io.pika.node.transaction.keyspace.SlotReader;
import io.pika.node.transaction.keyspace.SlotReads;
import io.pika.node.transaction.participant.Participant;
import io.pika.node.transaction.protocol.Message;
import io.pika.node.transaction.protocol.Response;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locks of one attempt. It waits for a slot only while it holds no higher one, apart from a short grace period, so every cycle of waiting
 * transactions dissolves. Used by one thread at a time, except for {@link #renew}.
 */
final class LockSet implements SlotReader {
  /** A lock's holder is usually about to commit. Waiting this long out of order is cheaper than releasing the higher slots. */
  private static final long GRACE_MS = 3;
  /** How long a response may take after the participant has stopped waiting. */
  private static final long RESPONSE_MS = 1000;
  private static final Bytes NO_READS = Bytes.EMPTY;

  private final SlotCalls calls;
  private final Environment node;
  private final LockPlan plan;
  private final Contention contention;
  private final Map<Integer, List<byte[]>> keys;
  private final Map<Integer, List<Message.WatchedKey>> watched;
  private final NavigableMap<Integer, Response.Locked> held = new ConcurrentSkipListMap<>();
  /** Slots that did not answer a LOCK, and may have granted it. */
  private final Set<Integer> unanswered = new TreeSet<>();
  private long nowMs;

  LockSet(SlotCalls calls, LockPlan plan, Contention contention) {
    this.calls = calls;
    this.node = calls.node();
    this.plan = plan;
    this.contention = contention;
    Procedure procedure = plan.submission.procedure();
    this.keys = Stream.concat(procedure.keys().stream(), plan.predicted.stream())
        .collect(Collectors.groupingBy(calls.table()::slotOf));
    this.watched = procedure.watched().stream()
        .collect(Collectors.groupingBy(each -> calls.table().slotOf(each.key()),
            Collectors.mapping(each -> new Message.WatchedKey(Bytes.of(each.key()), each.stamp()),
                Collectors.toList())));
  }

  /** Locks the declared slots and those that earlier runs have reached, and fixes the transaction's time. */
  void acquire() {
    plan.slots.addAll(keys.keySet());
    nowMs = Math.max(nowMs, node.clock().millis());
    Integer next = held.isEmpty() ? firstToWaitFor() : null;
    do {
      if (next != null) {
        waitFor(next, initialReads(next));
      }
      next = tryLock(plan.slots.stream().filter(slot -> !held.containsKey(slot)).toList(),
          this::initialReads);
    } while (next != null);
    held.values().forEach(lock -> nowMs = Math.max(nowMs, lock.nowMs()));
  }

  /** Queuing at a contended slot first keeps competitors from each taking a part of the same slots. */
  private @Nullable Integer firstToWaitFor() {
    if (plan.obstacle != null) {
      return plan.obstacle;
    }
    long clockMs = node.timer().nowMs();
    return plan.slots.stream().filter(slot -> contention.isContended(calls.table().id(), slot, clockMs))
        .findFirst().orElse(null);
  }

  /** Returns the lowest busy slot, or null if all were locked. */
  private @Nullable Integer tryLock(List<Integer> slots, IntFunction<Bytes> reads) {
    if (slots.isEmpty()) {
      return null;
    }
    SortedMap<Integer, Delivery> deliveries = calls.callAll(slots, slot -> lock(slot, 0, reads.apply(slot)),
        limit(plan.holdMs));
    deliveries.forEach(this::record);
    deliveries.forEach((slot, delivery) -> {
      if (delivery == Delivery.Unanswered.UNKNOWN) {
        throw new AbortException(new AbortException.Blocked(slot));
      }
      if (!delivery.is(Response.BUSY)) {
        requireLocked(slot, delivery);
      }
    });
    Optional<Integer> busy = slots.stream().filter(slot -> !held.containsKey(slot)).findFirst();
    busy.ifPresent(slot -> contention.record(calls.table().id(), slot, node.timer().nowMs()));
    return busy.orElse(null);
  }

  /** May release the higher slots. */
  private void waitFor(int slot, Bytes reads) {
    long waitMs = limit(held.isEmpty() ? 2 * plan.holdMs : plan.holdMs);
    CompletableFuture<Delivery> call = calls.send(slot, lock(slot, waitMs, reads), waitMs + RESPONSE_MS);
    if (held.higherKey(slot) != null) {
      node.transport().await(call, GRACE_MS);
      if (!call.isDone()) {
        release(held.tailMap(slot, false));
      }
    }
    Delivery delivery = calls.await(call, waitMs + RESPONSE_MS);
    if (delivery == Delivery.Unanswered.UNKNOWN) {
      // The slot may be fetching its keys from slow storage.
      plan.waitLonger();
    }
    record(slot, delivery);
    requireLocked(slot, delivery);
  }

  private Message lock(int slot, long waitMs, Bytes reads) {
    return new Message.Lock(calls.id(), Math.toIntExact(waitMs), nowMs, watched.getOrDefault(slot, List.of()),
        reads);
  }

  private Bytes initialReads(int slot) {
    List<byte[]> declared = keys.get(slot);
    return declared == null ? NO_READS : Bytes.of(SlotReads.initial(declared, keys.size()));
  }

  private void record(int slot, Delivery delivery) {
    if (delivery instanceof Delivery.Answered(Response.Locked lock)) {
      held.put(slot, lock);
    } else if (delivery == Delivery.Unanswered.UNKNOWN || delivery instanceof Delivery.Failed) {
      unanswered.add(slot);
    }
  }

  private void requireLocked(int slot, Delivery delivery) {
    Table current = node.topology().table(calls.table().id());
    if (!held.containsKey(slot) || current == null
        || current.partitionVersion() != calls.table().partitionVersion()) {
      throw AbortException.of(slot, delivery);
    }
  }

  private long limit(long timeoutMs) {
    long leftMs = plan.deadlineMs + node.timer().extensionMs() - node.timer().nowMs();
    if (leftMs <= 0) {
      throw new AbortException(new AbortException.Blocked(plan.slots.first()));
    }
    return Math.min(timeoutMs, leftMs);
  }

  @Override
  public byte[] read(int slot, byte[] request) {
    Response.Locked lock = held.get(slot);
    if (lock == null) {
      return lockUndeclared(slot, Bytes.of(request));
    }
    long timeoutMs = limit(plan.submission.timeouts().leaderMs());
    Delivery delivery = calls.await(
        calls.send(slot, new Message.Read(calls.id(), lock.token(), nowMs, Bytes.of(request)), timeoutMs),
        timeoutMs);
    if (delivery instanceof Delivery.Answered(Response.Data data)) {
      return data.results().array();
    }
    throw AbortException.of(slot, delivery);
  }

  private byte[] lockUndeclared(int slot, Bytes reads) {
    plan.slots.add(slot);
    Integer higher = held.higherKey(slot);
    if (higher == null || tryLock(List.of(slot), _ -> reads) != null) {
      waitFor(slot, reads);
    }
    Response.Locked lock = lockOf(slot);
    // Only the results for declared keys are needed again.
    held.put(slot, new Response.Locked(lock.token(), lock.nowMs(), NO_READS));
    if (higher != null && !held.containsKey(higher)) {
      throw new AbortException(new AbortException.Yielded());
    }
    return lock.results().array();
  }

  /** Not earlier than the clock of any slot that {@link #acquire} locked. */
  long nowMs() {
    return nowMs;
  }

  /** A live view. Removing a slot means that its lock needs no release. */
  NavigableSet<Integer> slots() {
    return held.navigableKeySet();
  }

  Response.Locked lockOf(int slot) {
    return Objects.requireNonNull(held.get(slot));
  }

  Set<Integer> declaredSlots() {
    return keys.keySet();
  }

  /** A lost lock is noticed at the next read, or at the commit. */
  void renew() {
    held.forEach(
        (slot, lock) -> post(slot, new Message.Read(calls.id(), lock.token(), lock.nowMs(), NO_READS)));
  }

  /** Does not wait. If a message is lost, its lock expires. */
  void releaseAll() {
    release(held);
    unanswered.forEach(slot -> post(slot, new Message.Abort(calls.id())));
  }

  private void release(Map<Integer, Response.Locked> locks) {
    locks.forEach((slot, lock) -> post(slot, new Message.Release(calls.id(), lock.token())));
    locks.clear();
  }

  private void post(int slot, Message message) {
    var _ = calls.send(slot, message, Participant.LOCK_TIMEOUT_MS);
  }
}
