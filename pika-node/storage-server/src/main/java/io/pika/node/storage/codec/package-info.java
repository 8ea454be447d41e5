/** Compresses and encrypts the blocks of packs and deltas. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.codec;
