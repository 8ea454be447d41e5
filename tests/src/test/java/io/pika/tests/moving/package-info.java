/** Moving in from a running server without replication, and back to one. */
@org.jspecify.annotations.NullMarked
package io.pika.tests.moving;
