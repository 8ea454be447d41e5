/** The load test of {@code ./pika soak neighbours}: heavy tenants beside a quiet one, on processes that they share. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.neighbours;
