package io.pika.node.coordinator;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.atomic.LongAdder;

/** What one node's coordinator and recovery have counted. Thread-safe. */
public final class TransactionStats implements MeterBinder {
  final LongAdder restarts = new LongAdder();
  final LongAdder onePhase = new LongAdder();
  final LongAdder aborted = new LongAdder();
  final LongAdder unknown = new LongAdder();
  final LongAdder recovered = new LongAdder();

  @Override
  public void bindTo(MeterRegistry registry) {
    bind(registry, "pika_transaction_restarts", restarts,
        "Restarts of cross-slot transactions after a lock conflict or a leader change");
    bind(registry, "pika_transaction_one_phase_commits", onePhase,
        "Cross-slot transactions that ran on this node alone, without two-phase commit");
    bind(registry, "pika_transaction_aborts", aborted,
        "Cross-slot transactions that failed at a limit or an unavailable slot");
    bind(registry, "pika_transaction_unknown_outcomes", unknown,
        "Cross-slot transactions whose coordinator did not learn the outcome");
    bind(registry, "pika_transaction_recoveries", recovered,
        "Prepared slots that this node resolved without their coordinator");
  }

  private static void bind(MeterRegistry registry, String name, LongAdder count, String description) {
    FunctionCounter.builder(name, count, LongAdder::sum).description(description).register(registry);
  }
}
