/** Flushes memtables, schedules compaction and stalls writes when the disk falls behind. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.flush;
