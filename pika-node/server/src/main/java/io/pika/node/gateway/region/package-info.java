/** Relays client connections to the gateway of their home region. See docs/gateway.md. */
@org.jspecify.annotations.NullMarked
package io.pika.node.gateway.region;
