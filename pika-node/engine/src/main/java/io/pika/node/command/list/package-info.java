/** List commands that do not block. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.list;
