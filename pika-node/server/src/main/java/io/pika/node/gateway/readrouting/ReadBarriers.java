package io.pika.node.gateway.readrouting;

import io.pika.core.model.SlotRange;
import io.pika.core.model.Table;
import io.pika.node.log.position.Position;
import io.pika.proxy.peer.PeerRequest;
import io.pika.proxy.peer.Upstream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks leaders for the positions of their slots, like Raft's ReadIndex. One barrier per table and leader is in flight, and the reads that
 * arrive meanwhile share the next one. A read never joins a barrier that was already sent. Each connection waits with at most one round of
 * reads, which bounds the queues. Thread-safe.
 */
final class ReadBarriers {
  private static final int TIMEOUT_MS = 1000;

  private record Leader(int table, int node, long epoch) {}

  private record Waiter(int slot, Executor loop, Consumer<@Nullable Position> then) {}

  private final Upstream upstream;
  private final ReadMetrics metrics;
  /** Has an entry while a barrier is in flight or about to be sent. Guarded by this. */
  private final Map<Leader, List<Waiter>> waiting = new HashMap<>();

  ReadBarriers(Upstream upstream, ReadMetrics metrics) {
    this.upstream = upstream;
    this.metrics = metrics;
  }

  /** Calls back on the loop with a committed position that covers all that the leader has logged by now, or with null if the barrier fails. */
  void await(Table table, int slot, Executor loop, Consumer<@Nullable Position> then) {
    SlotRange range = table.range(slot);
    Leader leader = new Leader(table.id(), range.leader(), range.epoch());
    if (enqueue(leader, new Waiter(slot, loop, then))) {
      // Behind the loop's other tasks, so that their reads join it.
      loop.execute(() -> sendNext(leader));
    }
  }

  private synchronized boolean enqueue(Leader leader, Waiter waiter) {
    boolean idle = !waiting.containsKey(leader);
    waiting.computeIfAbsent(leader, _ -> new ArrayList<>()).add(waiter);
    return idle;
  }

  private synchronized List<Waiter> take(Leader leader) {
    List<Waiter> batch = Objects.requireNonNull(waiting.remove(leader));
    if (!batch.isEmpty()) {
      waiting.put(leader, new ArrayList<>());
    }
    return batch;
  }

  private void sendNext(Leader leader) {
    List<Waiter> batch = take(leader);
    if (batch.isEmpty()) {
      return;
    }
    BitSet wanted = new BitSet();
    batch.forEach(waiter -> wanted.set(waiter.slot));
    int[] slots = wanted.stream().toArray();
    metrics.barriers.increment();
    PeerRequest request = new PeerRequest(leader.table, slots[0], slots[0], leader.epoch,
        PeerRequest.Order.NONE, 2,
        TIMEOUT_MS, ReadFrames.encodeBarrier(slots));
    upstream.send(leader.node, request, outcome -> {
      List<Position> positions = ReadFrames.open(outcome, ReadFrames::decodePositions);
      for (Waiter waiter : batch) {
        Position position = positions == null || positions.size() != slots.length
            ? null
            : positions.get(Arrays.binarySearch(slots, waiter.slot));
        waiter.loop.execute(() -> waiter.then.accept(position));
      }
      batch.getLast().loop.execute(() -> sendNext(leader));
    });
  }
}
