/** Slab allocation, native memory access and key hashing for the memtables and caches. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.memory;
