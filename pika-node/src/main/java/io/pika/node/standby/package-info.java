/** Keeps a table's slots current from the committed WAL, on readers and handover targets (docs/internals/readers.md). */
@NullMarked
package io.pika.node.standby;

import org.jspecify.annotations.NullMarked;
