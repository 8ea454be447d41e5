/** Copies a serverless table into one with another slot count, while it is written; see docs/internals/manager.md. */
@org.jspecify.annotations.NullMarked
package io.pika.node.reshard;
