/** Per-slot state, locks, cursors and snapshots. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.slot;
