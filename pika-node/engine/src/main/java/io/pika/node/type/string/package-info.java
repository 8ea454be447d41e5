/** Strings and bitmaps. */
@org.jspecify.annotations.NullMarked
package io.pika.node.type.string;
