/** Sorted set and geospatial commands that do not block. */
@org.jspecify.annotations.NullMarked
package io.pika.node.command.zset;
