/** Sends alerts to the operator's webhooks. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.monitoring.webhook;
