/** Serves clients and peers. {@link io.pika.node.server.NodeServer} wires the sub-packages together. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server;
