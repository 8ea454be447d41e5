/** Scalable Bloom filters and their commands. */
@org.jspecify.annotations.NullMarked
package io.pika.node.bloom;
