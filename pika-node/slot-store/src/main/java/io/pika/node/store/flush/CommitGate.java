package io.pika.node.store.flush;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Keeps the uncommitted effects of raft tables out of the engine. A frozen memtable whose records do not commit promptly is held for a later
 * round, so a group without a quorum delays no other slot. It pins no node log, because recovery reads the raft log. Under the lock of rounds.
 */
final class CommitGate {
  private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long POLL_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

  private List<FlushRound.Part> held = List.of();

  /** Returns those of the frozen and the held memtables that may be written. */
  List<FlushRound.Part> pass(List<FlushRound.Part> frozen) {
    List<FlushRound.Part> passed = new ArrayList<>();
    List<FlushRound.Part> uncommitted = new ArrayList<>();
    long deadline = System.nanoTime() + WAIT_NANOS;
    for (FlushRound.Part part : Stream.concat(held.stream(), frozen.stream()).toList()) {
      while (!mayPass(part) && System.nanoTime() - deadline < 0) {
        LockSupport.parkNanos(POLL_NANOS);
      }
      (mayPass(part) ? passed : uncommitted).add(part);
    }
    held = uncommitted;
    return passed;
  }

  /** The round frees the memtable of a slot that was rolled back, without writing it. */
  private static boolean mayPass(FlushRound.Part part) {
    return part.slot().isGone() || part.slot().isCommitted(part.header().epoch(), part.header().index());
  }
}
