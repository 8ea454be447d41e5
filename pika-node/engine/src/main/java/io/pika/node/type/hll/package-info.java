/** HyperLogLog counters in the Redis encoding. */
@org.jspecify.annotations.NullMarked
package io.pika.node.type.hll;
