/** The messages and stored rows of two-phase commit across slots. See docs/internals/protocols.md. */
@org.jspecify.annotations.NullMarked
package io.pika.node.transaction.protocol;
