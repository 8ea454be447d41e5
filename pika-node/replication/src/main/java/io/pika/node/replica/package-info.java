/**
 * Replicas of slots: the leader's log as a stream to its followers, see docs/internals/replication.md.
 */
@org.jspecify.annotations.NullMarked
package io.pika.node.replica;
