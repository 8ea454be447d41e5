/** Prometheus metrics, metric history, alerts and the event stream. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.monitoring;
