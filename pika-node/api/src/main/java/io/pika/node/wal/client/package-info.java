/** Calls the WAL service over gRPC and append streams. Loads no Ratis class. */
@org.jspecify.annotations.NullMarked
package io.pika.node.wal.client;
