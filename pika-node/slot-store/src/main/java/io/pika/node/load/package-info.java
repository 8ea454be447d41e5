/** The requests with which a reshard fills the slots of a new table; see docs/internals/manager.md. */
@org.jspecify.annotations.NullMarked
package io.pika.node.load;
