/** Keeps a table's slots current from the committed WAL, on readers and handover targets (docs/internals/compute.md). */
@NullMarked
package io.pika.node.compute.standby;

import org.jspecify.annotations.NullMarked;
