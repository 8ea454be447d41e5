/** Commands that show a cluster's state, load and events. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.monitoring;
