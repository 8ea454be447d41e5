/** Streams, consumer groups and pending entries. */
@org.jspecify.annotations.NullMarked
package io.pika.node.type.stream;
