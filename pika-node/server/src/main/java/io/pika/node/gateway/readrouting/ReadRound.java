package io.pika.node.gateway.readrouting;

import io.pika.core.model.ReadConsistency;
import io.pika.node.log.position.Position;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Gets consecutive reads of one connection answered by replicas. A result is accepted if it is committed and not older than its slot's
 * floor. Barriers and accepted results raise the floor, so that a pipeline never goes back in time, even across replicas. Confined to the
 * connection's event loop.
 */
final class ReadRound {
  enum Order {
    BARRIER_FIRST,
    /** Saves a round trip, unless the barrier shows that the replica was behind. */
    PARALLEL
  }

  private final ReplicaRouter router;
  private final Executor loop;
  private final ReadPipeline.Context context;
  private final Map<Integer, Position> floors;
  private final Consumer<ReadRound> whenEnded;
  private List<PendingRead> unanswered;
  /** Barriers and replica calls in flight, and what follows them. */
  private int calls;
  private Runnable nextStep = () -> {};
  private boolean barrierFailed;
  private boolean replicaFailed;
  private boolean speculative;
  private boolean sawWrites;

  ReadRound(ReplicaRouter router, Executor loop, ReadPipeline.Context context, Map<Integer, Position> floors,
      List<PendingRead> reads, Consumer<ReadRound> whenEnded) {
    this.router = router;
    this.loop = loop;
    this.context = context;
    this.floors = floors;
    this.unanswered = reads;
    this.whenEnded = whenEnded;
  }

  /** After the end, these are for the leader. */
  List<PendingRead> unanswered() {
    return unanswered;
  }

  /** Whether a slot has changed since the connection's previous round. */
  boolean sawWrites() {
    return sawWrites;
  }

  void start(Order order) {
    if (!router.assign(context.table(), unanswered)) {
      whenEnded.accept(this);
      return;
    }
    barriers(this::needsBarrier, (slot, position) -> {
      Position before = floors.put(slot, position);
      sawWrites |= before != null && !before.equals(position);
    });
    speculative = calls > 0 && order == Order.PARALLEL;
    if (speculative) {
      send();
    } else {
      afterCalls(this::send);
    }
  }

  private boolean needsBarrier(PendingRead read) {
    return switch (context.consistency()) {
      case STRONG -> true;
      case SESSION -> !floors.containsKey(read.slot);
      case EVENTUAL -> false;
    };
  }

  private void barriers(Predicate<PendingRead> needed, BiConsumer<Integer, Position> passed) {
    BitSet asked = new BitSet();
    for (PendingRead read : unanswered) {
      if (!asked.get(read.slot) && needed.test(read)) {
        asked.set(read.slot);
        calls++;
        router.barriers.await(context.table(), read.slot, loop, position -> {
          if (position == null) {
            barrierFailed = true;
          } else {
            passed.accept(read.slot, position);
          }
          callEnded();
        });
      }
    }
  }

  private void send() {
    Map<Integer, List<PendingRead>> byNode = new HashMap<>();
    for (PendingRead read : unanswered) {
      read.result = null;
      byNode.computeIfAbsent(read.node, _ -> new ArrayList<>()).add(read);
    }
    byNode.forEach(this::sendTo);
    afterCalls(this::confirm);
  }

  private void sendTo(int node, List<PendingRead> reads) {
    List<ReadFrames.Read> batch = new ArrayList<>(reads.size());
    reads.forEach(read -> batch.add(new ReadFrames.Read(read.slot, floor(read), read.request)));
    calls++;
    router.send(node, context.table(), context.protocol(), batch, loop, results -> {
      replicaFailed |= results == null;
      for (int i = 0; results != null && i < results.size(); i++) {
        reads.get(i).result = results.get(i);
      }
      callEnded();
    });
  }

  /** A follower applies records before they are committed, so a result beyond the floor needs a second barrier. A reader does not. */
  private void confirm() {
    if (!context.table().isServerless() && context.consistency() != ReadConsistency.EVENTUAL) {
      barriers(this::isUnconfirmed, (slot, committed) -> {
        for (PendingRead read : unanswered) {
          if (read.slot == slot && read.result != null && !covers(committed, read.result.position())) {
            read.result = null;
          }
        }
      });
    }
    afterCalls(this::deliver);
  }

  private boolean isUnconfirmed(PendingRead read) {
    return read.result != null && !read.result.position().equals(floor(read));
  }

  /** A record of an earlier epoch may be part of a diverged tail, whatever its index. */
  private static boolean covers(Position committed, Position seen) {
    return committed.epoch() == seen.epoch() && committed.index() >= seen.index();
  }

  private void deliver() {
    int accepted = 0;
    while (accepted < unanswered.size() && accept(unanswered.get(accepted))) {
      accepted++;
    }
    router.metrics.answered.add(accepted);
    unanswered = List.copyOf(unanswered.subList(accepted, unanswered.size()));
    if (unanswered.isEmpty() || replicaFailed) {
      whenEnded.accept(this);
    } else if (speculative && unanswered.getFirst().result != null) {
      sawWrites = true;
      retry();
    } else if (accepted > 0) {
      // One replica runs its reads in order, so they cannot overtake each other again.
      int node = unanswered.getFirst().node;
      unanswered.forEach(read -> read.node = node);
      retry();
    } else {
      whenEnded.accept(this);
    }
  }

  private boolean accept(PendingRead read) {
    ReadFrames.Result result = read.result;
    if (result == null || result.position().compareTo(floor(read)) < 0) {
      return false;
    }
    if (context.consistency() != ReadConsistency.EVENTUAL) {
      floors.put(read.slot, result.position());
    }
    read.sink.reply(result.reply());
    return true;
  }

  private void retry() {
    speculative = false;
    router.metrics.retries.add(unanswered.size());
    send();
  }

  private Position floor(PendingRead read) {
    return floors.getOrDefault(read.slot, Position.NONE);
  }

  private void afterCalls(Runnable step) {
    nextStep = step;
    if (calls == 0) {
      step.run();
    }
  }

  private void callEnded() {
    if (--calls > 0) {
      return;
    }
    if (barrierFailed) {
      whenEnded.accept(this);
    } else {
      nextStep.run();
    }
  }
}
