/** Calls between the nodes of raft tables, and leader announcements, on the peer port. */
@org.jspecify.annotations.NullMarked
package io.pika.node.raft.net;
