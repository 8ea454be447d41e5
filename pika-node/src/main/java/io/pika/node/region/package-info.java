/** Relays client connections to the gateway of their home region. See docs/regions.md. */
@org.jspecify.annotations.NullMarked
package io.pika.node.region;
