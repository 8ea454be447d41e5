package io.pika.node.gateway;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.proxy.activation.ActivationStats;
import io.pika.proxy.activation.Activator;
import io.pika.proxy.routing.RouterStats;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The metrics of this node's activator, and its replays. */
public record GatewayMetrics(Activator activator, RouterStats router) implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    ActivationStats stats = activator.stats();
    FunctionTimer
        .builder("pika.gateway.wake", stats, each -> each.wakes().sum(), each -> each.wakeMs().doubleValue(),
            TimeUnit.MILLISECONDS)
        .description("Wakes that requests waited for, from the first held request until the table was active")
        .register(registry);
    FunctionCounter.builder("pika.gateway.wake.failures", stats.failures(), LongAdder::doubleValue)
        .description("Times that a refusal or a wake error failed the held requests of a table")
        .register(registry);
    FunctionCounter.builder("pika.gateway.wake.timeouts", stats.timeouts(), LongAdder::doubleValue)
        .description("Requests that no compute node took within wake-timeout").register(registry);
    FunctionCounter.builder("pika.gateway.replays", router.replayed(), LongAdder::doubleValue)
        .description(
            "Requests and fast-path frames that were replayed because the reply of a compute node was lost")
        .register(registry);
    Gauge.builder("pika.gateway.held.requests", activator, Activator::heldRequests)
        .description("Requests that are waiting for a table to wake").register(registry);
  }
}
