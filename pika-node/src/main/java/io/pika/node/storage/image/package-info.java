/** Merges a table's image with the records after it, in bounded memory, to load the table or to write its next image. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.image;
