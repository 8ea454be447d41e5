package io.pika.node.capacity;

/** What one capacity unit grants on this node. */
public record CapacityUnit(double cores, long cacheBytes) {}
