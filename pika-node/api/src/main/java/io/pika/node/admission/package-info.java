/** Admission control: background work gets the CPU time that a node's clients leave. See docs/internals/api.md. */
@NullMarked
package io.pika.node.admission;

import org.jspecify.annotations.NullMarked;
