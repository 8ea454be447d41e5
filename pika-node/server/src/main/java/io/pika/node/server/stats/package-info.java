/** Counters, latency histograms and the slow log, per table and per node. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.stats;
