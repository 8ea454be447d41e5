/** Decides which slots this node may serve, from its topology, lease and epoch fences. */
@org.jspecify.annotations.NullMarked
package io.pika.node.control.lease;
