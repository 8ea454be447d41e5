/** The keys and entries of a layer, and their encoding in blocks. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.entry;
