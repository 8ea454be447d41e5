/** What the engine needs from the rest of the node: leadership, replication progress and a reply callback. */
@org.jspecify.annotations.NullMarked
package io.pika.node.engine.spi;
