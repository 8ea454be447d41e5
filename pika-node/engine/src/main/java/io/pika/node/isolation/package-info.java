/** Bounds on a tenant's use of the threads that a node shares between tables. */
@org.jspecify.annotations.NullMarked
package io.pika.node.isolation;
