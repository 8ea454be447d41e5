/** Records usage, divides rate limits among nodes, and decides who is over a storage quota or monthly budget. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.control.usage;
