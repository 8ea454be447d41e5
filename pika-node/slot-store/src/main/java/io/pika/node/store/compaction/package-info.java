/** Decides when the storage engine compacts, so that deleted data frees its disk space. */
@org.jspecify.annotations.NullMarked
package io.pika.node.store.compaction;
