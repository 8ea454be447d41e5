/** Builds replies from collections, in chunks when they are large. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.reply;
