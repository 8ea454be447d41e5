/** The reader role of a compute node (docs/internals/compute.md). */
@NullMarked
package io.pika.node.compute.reader;

import org.jspecify.annotations.NullMarked;
