/** Answers Sentinel clients on a port of its own, which knows nothing about tenants. Every gateway serves every key, so any can be the master. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.sentinel;
