/** The values and interfaces through which the rest of the node uses the store. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.api;
