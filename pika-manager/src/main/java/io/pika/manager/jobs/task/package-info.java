/** Runs the long steps of jobs, which call nodes, outside the controller's loop. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.jobs.task;
