/** Flushes memtables to the storage engine, and stalls writes when it falls behind. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.flush;
