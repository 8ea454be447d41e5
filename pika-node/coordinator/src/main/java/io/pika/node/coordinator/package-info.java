/** Runs transactions over several slots: locking, two-phase commit and recovery. See docs/internals/protocols.md. */
@org.jspecify.annotations.NullMarked
package io.pika.node.coordinator;
