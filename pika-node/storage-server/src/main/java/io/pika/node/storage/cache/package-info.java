/** Reads and writes blocks in the object store through a local disk cache. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.cache;
