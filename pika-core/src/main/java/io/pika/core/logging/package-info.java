/** What the logs of all processes share. It needs Logback, which each process brings itself. */
@org.jspecify.annotations.NullMarked
package io.pika.core.logging;
