/**
 * The node's data. {@link io.pika.node.store.Store} opens and recovers it, and a {@link io.pika.node.store.Batch} runs
 * commands on it. The sub-packages are layers: see docs/internals/slot-store.md.
 */
@org.jspecify.annotations.NullMarked
package io.pika.node.store;
