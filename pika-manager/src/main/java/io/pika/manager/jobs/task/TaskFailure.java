package io.pika.manager.jobs.task;

/** An error that a retry cannot fix. Its message is shown to the operator. */
public final class TaskFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public TaskFailure(String message) {
    super(message);
  }
}
