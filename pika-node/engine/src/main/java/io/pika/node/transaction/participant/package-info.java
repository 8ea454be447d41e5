/** One slot's side of two-phase locking and two-phase commit. It uses no clock, thread or file. */
@org.jspecify.annotations.NullMarked
package io.pika.node.transaction.participant;
