/** The state of a client session: table, user, protocol, queued transaction and watched keys. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.session;
