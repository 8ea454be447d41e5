/**
 * The manager's durable state in memory, and the changes that {@code evolve} it. {@code table}, {@code job}, {@code access}
 * and {@code cluster} hold its records, and {@code rules} decides a {@code request}. None uses a clock, thread or file.
 */
@org.jspecify.annotations.NullMarked
package io.pika.manager.state;
