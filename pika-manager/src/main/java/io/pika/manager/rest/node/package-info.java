/** Routes of nodes: status, key statistics, slot moves, restarts and failover. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.node;
