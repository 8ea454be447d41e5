package io.pika.node.compute.capacity;

/** What one capacity unit grants on this node. */
public record CapacityUnit(double cores, long cacheBytes) {}
