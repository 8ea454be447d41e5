/** Argument parsers and limits shared by the commands of several data types. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.args;
