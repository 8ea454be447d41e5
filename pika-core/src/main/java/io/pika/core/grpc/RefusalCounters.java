package io.pika.core.grpc;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests of other processes that this one refused. Thread-safe. */
public final class RefusalCounters implements MeterBinder {
  /** Why a request was refused. */
  public enum Reason {
    /** A wrong secret, ticket or credential. */
    CREDENTIAL,
    /** The compute node has left the cluster. */
    RELEASED,
    /** A method or table that is not the compute node's. */
    SCOPE
  }

  private final Map<Reason, LongAdder> counts = new ConcurrentHashMap<>();

  public LongAdder of(Reason reason) {
    return counts.computeIfAbsent(reason, _ -> new LongAdder());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    for (Reason reason : Reason.values()) {
      FunctionCounter.builder("pika_internal_refusals", of(reason), LongAdder::sum)
          .tag("reason", reason.name().toLowerCase(Locale.ROOT))
          .description("Requests of other processes that failed authentication or authorization")
          .register(registry);
    }
  }
}
