/** Detects a stalled or full disk, and keeps it from blocking threads that can do without it. */
@org.jspecify.annotations.NullMarked
package io.pika.core.disk;
