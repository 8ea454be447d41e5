/** Runs compute pods, scales gateways, and reconciles Tenant and Table resources (docs/kubernetes.md). */
@org.jspecify.annotations.NullMarked
package io.pika.manager.kubernetes;
