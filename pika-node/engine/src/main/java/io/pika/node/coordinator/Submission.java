package io.pika.node.coordinator;

import io.pika.proxy.routing.ReplySink;
import org.jspecify.annotations.Nullable;

/**
 * One transaction for the {@link Coordinator}.
 *
 * @param home null unless a gateway may replay the request
 */
public record Submission(int table, Procedure procedure, Timeouts timeouts, @Nullable ReplayHome home,
    ReplySink sink) {
  /**
   * Its time limits.
   *
   * @param totalMs from the submission until the last attempt ends
   * @param leaderMs how long a slot may be unavailable
   * @param runMs of one run of the procedure
   */
  public record Timeouts(long totalMs, long leaderMs, long runMs) {}
}
