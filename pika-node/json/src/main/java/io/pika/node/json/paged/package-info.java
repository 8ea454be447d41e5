/** Stores a large JSON document in pages, so that a command reads and writes only those that its path touches. */
@org.jspecify.annotations.NullMarked
package io.pika.node.json.paged;
