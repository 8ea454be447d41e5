/** Set commands. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.set;
