/** The reader role of a compute node (docs/internals/readers.md). */
@NullMarked
package io.pika.node.reader;

import org.jspecify.annotations.NullMarked;
