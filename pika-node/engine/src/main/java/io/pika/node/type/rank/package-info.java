/** The order-statistics index of sorted collections. */
@org.jspecify.annotations.NullMarked
package io.pika.node.type.rank;
