package io.pika.node.reshard;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.rpc.ReshardProto.ReshardAnswer;
import io.pika.core.rpc.ReshardProto.ReshardOrder;
import io.pika.core.topology.Topology;
import io.pika.node.admission.AdmissionController;
import io.pika.node.control.reshard.ReshardCommands;
import io.pika.node.storage.client.ReadClient;
import io.pika.node.wal.client.WalClient;
import io.pika.proxy.routing.Router;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Runs the attempts that the manager starts on this gateway, and cancels those that it no longer polls. Thread-safe. */
public final class Reshards implements ReshardCommands, MeterBinder, AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(250);
  /** Longer than the manager waits for a suspend. */
  private static final Duration ABANDONED = Duration.ofSeconds(20);
  private static final int MAX_RUNNING = 4;

  /** What a copy uses of its node. The storage client must pin under this node's id. */
  public record Parts(Topology topology, Router router, WalClient wal, ReadClient storage,
      AdmissionController admission) {}

  private record Polled(Attempt attempt, long atNanos) {}

  private final Parts parts;
  private final LongAdder sentBytes = new LongAdder();
  private final LongAdder started = new LongAdder();
  /** By target table. Guarded by this object. */
  private final Map<Integer, Polled> attempts = new HashMap<>();

  public Reshards(Parts parts) {
    this.parts = parts;
  }

  @Override
  public ReshardAnswer poll(ReshardOrder order) throws InterruptedException {
    Attempt attempt = order.hasStart() ? start(order) : find(order);
    return attempt != null
        ? attempt.poll(order, POLL)
        : ReshardAnswer.newBuilder().setPhase(ReshardAnswer.Phase.INTERRUPTED)
            .setError(order.hasStart() ? "the gateway runs too many copies" : "the gateway has restarted")
            .build();
  }

  private synchronized @Nullable Attempt start(ReshardOrder order) {
    Polled before = attempts.get(order.getTarget());
    if (before == null ? running() >= MAX_RUNNING : before.attempt.number() >= order.getAttempt()) {
      return null;
    }
    if (before != null) {
      before.attempt.cancel();
    }
    Attempt attempt = new Attempt(parts, sentBytes, order);
    attempts.put(order.getTarget(), new Polled(attempt, System.nanoTime()));
    started.increment();
    Thread.ofPlatform().daemon().name("reshard-" + order.getTarget()).start(attempt::run);
    watch(order);
    return attempt;
  }

  private synchronized @Nullable Attempt find(ReshardOrder order) {
    Polled known = attempts.get(order.getTarget());
    if (known == null || known.attempt.number() != order.getAttempt()) {
      return null;
    }
    attempts.put(order.getTarget(), new Polled(known.attempt, System.nanoTime()));
    return known.attempt;
  }

  private synchronized void watch(ReshardOrder order) {
    Polled known = attempts.get(order.getTarget());
    if (known == null || known.attempt.number() != order.getAttempt()) {
      return;
    }
    if (System.nanoTime() - known.atNanos > ABANDONED.toNanos()) {
      known.attempt.cancel();
      attempts.remove(order.getTarget());
    } else {
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> watch(order));
    }
  }

  private synchronized long running() {
    return attempts.values().stream().filter(known -> known.attempt.isRunning()).count();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika.reshard.running", this, Reshards::running)
        .description("Reshards whose data this node is copying").register(registry);
    FunctionCounter.builder("pika.reshard.attempts", started, LongAdder::sum)
        .description("Copies that this node has started or resumed for a reshard").register(registry);
    FunctionCounter.builder("pika.reshard.bytes", sentBytes, LongAdder::sum)
        .description("Bytes that this node has sent to the new slots of a reshard").register(registry);
  }

  @Override
  public synchronized void close() {
    attempts.values().forEach(known -> known.attempt.cancel());
    attempts.clear();
  }
}
