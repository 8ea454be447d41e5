/** MONITOR: the commands of one table, from all nodes. */
@org.jspecify.annotations.NullMarked
package io.pika.node.notification.monitor;
