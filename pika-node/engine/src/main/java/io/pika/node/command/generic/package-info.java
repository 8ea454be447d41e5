/** Commands that span data types: key commands, SORT, blocking pops and the parts of cross-slot commands. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.generic;
