/** Sends reads to readers and followers, and checks their answers against read barriers. See docs/internals/replica-reads.md. */
@org.jspecify.annotations.NullMarked
package io.pika.node.readrouting;
