package io.pika.node.server.stats;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.core.memory.TenantMemory;

/** The use of the budget that tenants share for requests, replies and results. */
public record MemoryMetrics(TenantMemory memory) implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika.tenant.memory.bytes", memory, TenantMemory::usedBytes)
        .description("Memory of requests, replies and results that is charged to tenants").register(registry);
    Gauge.builder("pika.tenant.memory.limit.bytes", memory, TenantMemory::limitBytes)
        .description("Budget for the requests, replies and results of all tenants (maxmemory-clients)")
        .register(registry);
    Gauge.builder("pika.tenant.memory.largest.bytes", memory, MemoryMetrics::largestBytes)
        .description("The most memory that is charged to one tenant").register(registry);
    FunctionCounter.builder("pika.tenant.memory.waits", memory, TenantMemory::waits)
        .description("Times that a request waited because its tenant held too much memory")
        .register(registry);
    FunctionCounter.builder("pika.tenant.memory.evictions", memory, TenantMemory::evictions)
        .description("Connections and replies that were dropped to free memory").register(registry);
  }

  private static double largestBytes(TenantMemory memory) {
    return memory.bytesByTenant().values().stream().mapToLong(Long::longValue).max().orElse(0);
  }
}
