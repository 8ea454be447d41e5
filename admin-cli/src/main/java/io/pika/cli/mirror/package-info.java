/**
 * Keeps one key space equal to another with ordinary commands: copy all keys, copy again each that a feed reports, and compare. An
 * import without replication and an export to a server are the same {@link io.pika.cli.mirror.Mirror} with the sides swapped.
 */
@org.jspecify.annotations.NullMarked
package io.pika.cli.mirror;
