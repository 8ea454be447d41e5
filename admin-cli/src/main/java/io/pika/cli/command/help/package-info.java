/** Commands about the CLI itself: its version and shell completion. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.help;
