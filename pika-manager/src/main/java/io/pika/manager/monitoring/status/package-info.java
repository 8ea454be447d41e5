/** The health of the serverless services, derived from the state and the last heartbeats. Calls no node, so it never wakes a table. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.monitoring.status;
