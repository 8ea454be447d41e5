/** Hash functions that stored formats depend on. */
@org.jspecify.annotations.NullMarked
package io.pika.node.hash;
