package io.pika.manager.state.job;

/** What comes first when a job's work on the nodes competes with their clients. */
public enum JobPriority {
  CLIENTS, SPEED
}
