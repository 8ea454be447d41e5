/** The replicated state of a WAL group and its formats. Deterministic: no clock, thread, socket or file. */
@org.jspecify.annotations.NullMarked
package io.pika.node.wal.state;
