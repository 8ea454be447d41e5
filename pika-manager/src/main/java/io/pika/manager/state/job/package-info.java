/** The stored record of a job, and the kinds and steps of jobs. */
@org.jspecify.annotations.NullMarked
package io.pika.manager.state.job;
