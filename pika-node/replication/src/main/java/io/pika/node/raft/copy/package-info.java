/** Copies slots of raft tables to a member that is new or behind the purged log. */
@org.jspecify.annotations.NullMarked
package io.pika.node.raft.copy;
