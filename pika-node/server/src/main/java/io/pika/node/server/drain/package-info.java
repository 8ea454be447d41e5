/** Moves clients off a stopping node, so that those with retries neither lose nor repeat a command. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.drain;
