/** The interface between the store and the ordered key-value engine below its write buffer. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.engine;
