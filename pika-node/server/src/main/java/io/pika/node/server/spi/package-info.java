/** What the server needs from the rest of the node. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.spi;
