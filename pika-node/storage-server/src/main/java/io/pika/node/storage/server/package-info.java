/** The storage role: schedules the work for its tables, serves reads and reports its state. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.server;
