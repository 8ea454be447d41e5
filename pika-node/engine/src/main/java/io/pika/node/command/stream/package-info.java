/** Stream and consumer group commands. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.stream;
