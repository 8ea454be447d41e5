/** Lists, stored as elements at sparse positions. */
@org.jspecify.annotations.NullMarked
package io.pika.node.type.list;
