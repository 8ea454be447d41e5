/** Reads of a table at an exact WAL offset: its image, overlaid by an index of the records after the image. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.read;
