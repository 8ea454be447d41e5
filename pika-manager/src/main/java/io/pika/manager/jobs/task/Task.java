package io.pika.manager.jobs.task;

/**
 * The RUN step of one kind of job. It may block, and must be idempotent: it starts again after a retryable error and after a change of
 * manager. Its thread is interrupted when the job is cancelled or the term ends.
 */
public interface Task {
  /**
   * Returns when the work is complete.
   *
   * @throws TaskFailure to fail the job
   * @throws io.grpc.StatusRuntimeException retried if {@link NodeChannels#isRetryable}; fails the job otherwise
   */
  void run(TaskContext context) throws InterruptedException;
}
