/** The manager's jobs: their commands, and waiting for one to finish. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.job;
