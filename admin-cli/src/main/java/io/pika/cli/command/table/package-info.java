/** Commands that create, show and change tables. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.table;
