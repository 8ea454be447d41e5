/** Serves the requests that other nodes forward to this one. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.peer;
