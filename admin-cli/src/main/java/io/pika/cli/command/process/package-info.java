/** Commands that start and stop processes on this machine, and read their logs. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.process;
