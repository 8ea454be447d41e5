/** Answers read barriers as a leader, and reads as a reader or follower. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.replica;
