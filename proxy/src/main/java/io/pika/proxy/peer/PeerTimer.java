package io.pika.proxy.peer;

/** The time, and a call after some of it. An argument, so that simulations make time themselves. */
public interface PeerTimer {
  /** Milliseconds from an arbitrary start; never goes back. It may skip the pauses of this process. */
  long nowMs();

  /** Runs the task once, not earlier than after the delay, on a thread that it must not block. */
  void after(long delayMs, Runnable task);

  /** Like {@link #nowMs}, but it counts pauses. For limits on which correctness depends. */
  default long realMs() {
    return nowMs();
  }

  /** What is added to timeouts now, because this process is short of CPU time. */
  default long extensionMs() {
    return 0;
  }

  /** Whether a deadline and its extension have passed. */
  default boolean hasExpired(long deadlineMs) {
    return nowMs() - extensionMs() >= deadlineMs;
  }

  /** Like {@link #after}, but also waits for the extension. */
  default void afterTimeout(long timeoutMs, Runnable task) {
    after(timeoutMs, () -> afterExtension(0, task));
  }

  /** The extension may grow while it is waited for. */
  private void afterExtension(long waitedMs, Runnable task) {
    long extensionMs = extensionMs();
    if (extensionMs <= waitedMs) {
      task.run();
    } else {
      after(extensionMs - waitedMs, () -> afterExtension(extensionMs, task));
    }
  }
}
