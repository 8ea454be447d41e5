/** A table's image: an LSM tree in the object store, read, folded and merged in bounded memory (docs/internals/formats.md). */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.image;
