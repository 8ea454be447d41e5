/** Partitioned layers: trees of self-contained packs, and the key bounds of layers that are being merged. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.tree;
