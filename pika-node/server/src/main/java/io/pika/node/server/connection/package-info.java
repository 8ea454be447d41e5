/** Client sockets: request parsing, dispatch, reply ordering and back pressure. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.connection;
