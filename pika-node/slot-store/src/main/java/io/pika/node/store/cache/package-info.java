/** The row cache, range cache and Bloom filters in front of the storage engine. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.cache;
