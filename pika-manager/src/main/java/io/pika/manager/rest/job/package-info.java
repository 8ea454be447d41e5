/** Submits state changes to the controller, and shows the jobs that they start. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.rest.job;
