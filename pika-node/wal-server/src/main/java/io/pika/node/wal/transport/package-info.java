/** Authenticated calls between WAL servers on raft-port, and the adapter through which Ratis makes them. */
@org.jspecify.annotations.NullMarked
package io.pika.node.wal.transport;
