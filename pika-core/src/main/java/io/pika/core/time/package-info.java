/** The clock for timeouts, which tells a slow or paused process from a failed one. */
@org.jspecify.annotations.NullMarked
package io.pika.core.time;
