package io.pika.node.coordinator;

import io.pika.proxy.routing.ReplySink;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One transaction for the {@link Coordinator}.
 *
 * @param home null unless a gateway may replay the request
 * @param earlier completes when the transactions before it in its connection's pipeline have ended. It must not commit before that
 */
public record Submission(int table, Procedure procedure, Timeouts timeouts, @Nullable ReplayHome home,
    ReplySink sink, CompletableFuture<?> earlier) {
  public static final CompletableFuture<?> NOTHING_EARLIER = CompletableFuture.allOf();

  public Submission(int table, Procedure procedure, Timeouts timeouts, @Nullable ReplayHome home,
      ReplySink sink) {
    this(table, procedure, timeouts, home, sink, NOTHING_EARLIER);
  }

  /**
   * Its time limits.
   *
   * @param totalMs from the submission until the last attempt ends
   * @param leaderMs how long a slot may be unavailable
   * @param runMs of one run of the procedure
   */
  public record Timeouts(long totalMs, long leaderMs, long runMs) {}
}
