/** Packed, sorted write buffers that hold changes until they are flushed. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.memtable;
