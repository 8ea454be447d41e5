/** What a compute node records to tell whether its table is idle. */
@org.jspecify.annotations.NullMarked
package io.pika.node.idle;
