/** Streams a table to a client as an RDB file; see docs/import.md. */
@org.jspecify.annotations.NullMarked
package io.pika.node.export;
