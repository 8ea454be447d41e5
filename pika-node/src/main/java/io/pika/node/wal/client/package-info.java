/** Calls the WAL service over gRPC. Loads no Ratis class. */
@org.jspecify.annotations.NullMarked
package io.pika.node.wal.client;
