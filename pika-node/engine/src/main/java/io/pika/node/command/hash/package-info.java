/** Hash commands, including field expiry. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.hash;
