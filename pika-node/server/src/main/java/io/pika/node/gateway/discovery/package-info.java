/** What clients that expect a Redis Cluster are told about the topology. */
@org.jspecify.annotations.NullMarked
package io.pika.node.gateway.discovery;
