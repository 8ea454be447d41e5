/** Commands for the slots, ranges and replicas of classic tables. */
@org.jspecify.annotations.NullMarked
package io.pika.cli.command.placement;
