package io.pika.node.store.transaction;

import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Pauses steps of cross-slot transactions while a backup takes its snapshots or a merge drains a slot. A pause expires, so a failed manager
 * cannot stop a table. Thread-safe.
 */
public final class TransactionGate {
  public static final long MAX_PAUSE_MS = 2000;

  public enum Step {
    PREPARE,
    DECIDE,
    COMMIT
  }

  private final InstantSource clock;
  private final List<Pause> pauses = new CopyOnWriteArrayList<>();

  public TransactionGate(InstantSource clock) {
    this.clock = clock;
  }

  /** A step that was admitted earlier has finished when the caller next gets its slot's lock. */
  public Pause pause(int table, Collection<Integer> slots, Set<Step> steps) {
    Pause pause = new Pause(table, Set.copyOf(slots), steps);
    pauses.add(pause);
    return pause;
  }

  /** Called under the slot's lock, which is then held until the step is logged. A refused step must be retried. */
  public boolean admits(int table, int slot, Step step) {
    for (Pause pause : pauses) {
      if (pause.table == table && pause.slots.contains(slot) && pause.steps.contains(step)) {
        if (Math.abs(clock.millis() - pause.startMs) < MAX_PAUSE_MS) {
          return false;
        }
        pause.broken = true;
        pause.end();
      }
    }
    return true;
  }

  public final class Pause {
    private final int table;
    private final Set<Integer> slots;
    private final Set<Step> steps;
    private final long startMs = clock.millis();
    private volatile boolean broken;

    private Pause(int table, Set<Integer> slots, Set<Step> steps) {
      this.table = table;
      this.slots = slots;
      this.steps = steps;
    }

    /** Whether a step has passed because the pause had expired. Without transactions, a pause of any length stays intact. */
    public boolean isBroken() {
      return broken;
    }

    public void end() {
      pauses.remove(this);
    }
  }
}
