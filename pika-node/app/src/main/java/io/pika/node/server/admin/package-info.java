/** The node's HTTP endpoints for metrics, health and readiness. */
@org.jspecify.annotations.NullMarked
package io.pika.node.server.admin;
