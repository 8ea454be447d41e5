package io.pika.manager.state.job;

/** How a job stands. */
public enum JobStatus {
  RUNNING,
  /** Begins nothing new until somebody says so; what is under way comes to its end. */
  PAUSED,
  /** Takes back what can be taken back, and ends then. */
  CANCELLING, DONE, FAILED, CANCELLED;

  /** Whether there is something to do for it, or may be later. */
  public boolean isOpen() {
    return this == RUNNING || this == PAUSED || this == CANCELLING;
  }
}
