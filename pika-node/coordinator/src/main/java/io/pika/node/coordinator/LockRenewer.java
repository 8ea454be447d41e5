package io.pika.node.coordinator;

import io.pika.node.transaction.participant.Participant;
import io.pika.proxy.peer.PeerTimer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Keeps the locks of running attempts from expiring. Its timer stops while there are none. Thread-safe. */
final class LockRenewer {
  private static final long INTERVAL_MS = Participant.LOCK_TIMEOUT_MS / 4;

  private final PeerTimer timer;
  private final Set<LockSet> running = new LinkedHashSet<>();
  private boolean scheduled;

  LockRenewer(PeerTimer timer) {
    this.timer = timer;
  }

  synchronized void add(LockSet locks) {
    running.add(locks);
    if (!scheduled) {
      scheduled = true;
      timer.after(INTERVAL_MS, this::renew);
    }
  }

  synchronized void remove(LockSet locks) {
    running.remove(locks);
  }

  private void renew() {
    List<LockSet> due;
    synchronized (this) {
      due = List.copyOf(running);
      scheduled = !due.isEmpty();
      if (scheduled) {
        timer.after(INTERVAL_MS, this::renew);
      }
    }
    due.forEach(LockSet::renew);
  }
}
