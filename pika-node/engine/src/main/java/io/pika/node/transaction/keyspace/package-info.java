/** The key space of a cross-slot transaction: what its coordinator reads from the slots, and what it writes to them at commit. */
@org.jspecify.annotations.NullMarked
package io.pika.node.transaction.keyspace;
