/** Hashes, including field expiry. */
@org.jspecify.annotations.NullMarked
package io.pika.node.type.hash;
