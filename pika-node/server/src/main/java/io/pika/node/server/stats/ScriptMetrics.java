package io.pika.node.server.stats;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.pika.node.script.cache.ScriptCache;

/** The use and the limit of the part of the script cache that refuses scripts when it is full. */
public record ScriptMetrics(ScriptCache cache) implements MeterBinder {
  @Override
  public void bindTo(MeterRegistry registry) {
    Gauge.builder("pika.scripts.loaded.bytes", cache, ScriptCache::loadedBytes)
        .description("Heap used by the scripts of SCRIPT LOAD").register(registry);
    Gauge.builder("pika.scripts.loaded.limit.bytes", cache, ScriptCache::maxLoadedBytes)
        .description("Limit of the scripts of SCRIPT LOAD").register(registry);
  }
}
