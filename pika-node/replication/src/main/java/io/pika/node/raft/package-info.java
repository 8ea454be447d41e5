/** Raft tables on a node: its group members, their terms as leader, and the replies that wait for a commit. */
@org.jspecify.annotations.NullMarked
package io.pika.node.raft;
