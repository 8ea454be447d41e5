/** Snapshots of the store's counters, for metrics and INFO. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.api.stats;
