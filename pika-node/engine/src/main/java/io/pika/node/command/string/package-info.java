/** String, bitmap and HyperLogLog commands. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.string;
