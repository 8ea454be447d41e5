/** Chooses between a slot's leader and a cross-slot transaction for the commands of a client. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.routing;
