/** Carries transactions to their coordinator, and its messages to local slots, to peers and through relays. */
@org.jspecify.annotations.NullMarked
package io.pika.node.coordinator.transport;
