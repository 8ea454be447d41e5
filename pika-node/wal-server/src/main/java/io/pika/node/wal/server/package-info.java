/** The WAL role: runs this node's raft members and serves the WAL's gRPC calls. */
@org.jspecify.annotations.NullMarked
package io.pika.node.wal.server;
