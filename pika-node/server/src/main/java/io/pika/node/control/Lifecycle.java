package io.pika.node.control;

import io.pika.core.rpc.HeartbeatRequest;
import java.util.Optional;

/**
 * What the manager tells this process to wait for before it reports ready, and before it exits. Without a manager, or with one that
 * predates these heartbeat fields, it waits for nothing. Thread-safe.
 */
public final class Lifecycle {
  /** One late heartbeat must not turn a graceful shutdown into a failover. */
  private static final int MAX_FAILURES = 3;
  /** At least 10 s, which outlasts an election. A drain may evict the leading manager together with this node. */
  private static final int MAX_FAILURES_WITH_TIME_TO_SPARE = 40;
  private static final String UNANSWERED = "the manager's reply";

  private enum Phase {
    STARTING, READY, STOPPING
  }

  private final Runnable heartbeatNow;
  private Phase phase = Phase.STARTING;
  private String waitFor = UNANSWERED;
  private boolean canAwaitSuccessor;
  /** Consecutive failed calls. Starts at the limit: no manager has answered yet. */
  private int failures = MAX_FAILURES_WITH_TIME_TO_SPARE;

  Lifecycle(Runnable heartbeatNow) {
    this.heartbeatNow = heartbeatNow;
  }

  /** Asks the manager to move this node's work elsewhere. */
  public synchronized void beginShutdown() {
    phase = Phase.STOPPING;
    waitFor = UNANSWERED;
    heartbeatNow.run();
  }

  /** Whether the manager may keep this stopping node's tables on it until a new node has started. */
  public synchronized void allowWaitForSuccessor(boolean allowed) {
    canAwaitSuccessor = allowed;
  }

  /** What the current phase waits for. */
  public synchronized Optional<String> blocker() {
    int limit = canAwaitSuccessor ? MAX_FAILURES_WITH_TIME_TO_SPARE : MAX_FAILURES;
    return waitFor.isEmpty() || failures >= limit ? Optional.empty() : Optional.of(waitFor);
  }

  /** Empty if the node is ready. Once confirmed it stays ready, so that replication lag cannot take every node out of a load balancer. */
  public synchronized Optional<String> notReadyReason() {
    return isStopping() ? Optional.of("stopping") : blocker().map(what -> "waiting for " + what);
  }

  synchronized boolean isStopping() { return phase == Phase.STOPPING; }

  synchronized HeartbeatRequest.Builder report(HeartbeatRequest.Builder heartbeat) {
    return heartbeat.setStarting(phase == Phase.STARTING).setStopping(isStopping())
        .setCanAwaitSuccessor(canAwaitSuccessor);
  }

  synchronized void registered() {
    failures = 0;
  }

  synchronized void answered(HeartbeatRequest sent, String blocker) {
    failures = 0;
    if (sent.getStopping()) {
      waitFor = blocker;
    } else if (phase == Phase.STARTING && sent.getServes()) {
      waitFor = blocker;
      phase = blocker.isEmpty() ? Phase.READY : phase;
    }
  }

  synchronized void unanswered() {
    failures = Math.min(failures + 1, MAX_FAILURES_WITH_TIME_TO_SPARE);
  }

  synchronized void refused() {
    failures = MAX_FAILURES_WITH_TIME_TO_SPARE;
  }
}
