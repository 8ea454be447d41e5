package io.pika.node.coordinator;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What the attempts of one transaction have learned about its locks. Used by one thread at a time. */
final class LockPlan {
  private static final long FIRST_HOLD_MS = 1000;

  final Submission submission;
  final long deadlineMs;
  /** The slots to lock before the procedure runs. Unless a prediction is dropped, it only grows, which bounds the restarts for undeclared keys. */
  final NavigableSet<Integer> slots = new TreeSet<>();
  /** Undeclared keys that are locked and read like the declared ones. */
  List<byte[]> predicted = List.of();
  /** The slot that ended the last attempt. The next one waits for it before it locks any other. */
  @Nullable Integer obstacle;
  /** How long an attempt waits for a slot while it holds others. It doubles on each timeout, so the transaction does not starve. */
  long holdMs = FIRST_HOLD_MS;

  LockPlan(Submission submission, long nowMs) {
    this.submission = submission;
    this.deadlineMs = nowMs + submission.timeouts().totalMs();
    lockOnlyHome();
  }

  /** Forgets the slots of all keys, and the prediction. */
  void lockOnlyHome() {
    predicted = List.of();
    slots.clear();
    if (submission.home() != null) {
      slots.add(submission.home().slot());
    }
  }

  void waitLonger() {
    holdMs = Math.min(2 * holdMs, submission.timeouts().totalMs());
  }
}
