/** The element layout of collections that the store expires or cleans up itself. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.collection;
