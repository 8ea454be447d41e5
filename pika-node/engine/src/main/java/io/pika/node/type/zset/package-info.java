/** Sorted sets and the geospatial indexes built on them. */
@org.jspecify.annotations.NullMarked
package io.pika.node.type.zset;
