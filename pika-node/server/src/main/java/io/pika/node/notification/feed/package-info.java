/** Per-table event streams between nodes that run only while they are read, and report every loss. */
@org.jspecify.annotations.NullMarked
package io.pika.node.notification.feed;
