/** The append stream: one framed connection from a process to a WAL group's leader, with no thread hand-off at either end. */
@org.jspecify.annotations.NullMarked
package io.pika.node.wal.stream;
