/** Maps each row of the command table to its handler. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.registry;
