/** Positional reads of local files that stay open, which can refuse to wait for the disk. */
@org.jspecify.annotations.NullMarked
package io.pika.node.storage.file;
