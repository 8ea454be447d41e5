/** Commands that read and write a table's data as a Redis client: shell, import and export. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.data;
