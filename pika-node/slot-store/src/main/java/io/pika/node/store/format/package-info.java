/** The on-disk encoding of keys, values and the store directory. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.format;
