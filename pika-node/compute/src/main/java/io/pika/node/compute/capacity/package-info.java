/** Measures the load of a compute node's tables and enforces their capacity units (docs/autoscaling.md). */
@NullMarked
package io.pika.node.compute.capacity;

import org.jspecify.annotations.NullMarked;
