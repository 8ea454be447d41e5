/** Runs a sample workload in a pool process, so that the JIT compiler has optimized the request path before a table is assigned. */
@org.jspecify.annotations.NullMarked
package io.pika.node.rehearsal;
