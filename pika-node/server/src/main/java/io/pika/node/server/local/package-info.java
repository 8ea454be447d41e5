/** Submits requests to this node's engine, whether they came from a client or from a peer. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.local;
