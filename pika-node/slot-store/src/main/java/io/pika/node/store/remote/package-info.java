/** The storage engine of a compute node: a bounded cache over storage servers (docs/internals/compute.md). */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.remote;
