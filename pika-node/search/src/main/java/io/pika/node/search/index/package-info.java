/** The rows of an index in one slot, and their maintenance. */
@org.jspecify.annotations.NullMarked
package io.pika.node.search.index;
