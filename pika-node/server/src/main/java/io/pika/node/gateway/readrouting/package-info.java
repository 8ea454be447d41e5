/** Sends reads to readers and followers, and checks their answers against read barriers. See docs/internals/protocols.md. */
@org.jspecify.annotations.NullMarked
package io.pika.node.gateway.readrouting;
