package io.pika.core.model;

import io.pika.core.bytes.Bytes;

/** The split or merge that a range table is going through. A table has one at a time. */
public sealed interface RangeChange {
  /** The keys from {@code at} to the end of its range go to a new slot. */
  record Split(Bytes at, KeyRanges.Boundary boundary) implements RangeChange {}

  /** All keys of the slot {@code source} go to its neighbour {@code target}. */
  record Merge(int source, int target, Phase phase) implements RangeChange {
    /** The largest source. It is copied in one record while requests wait. */
    public static final int MAX_BYTES = 8 << 20;

    public Merge in(Phase next) {
      return new Merge(source, target, next);
    }

    public boolean closes(int slot) {
      return switch (phase) {
        case PREPARE -> false;
        case COPY -> slot == source || slot == target;
        case RETIRE -> slot == source;
        case ROLL_BACK -> slot == target;
      };
    }
  }

  /** Stored by name. */
  enum Phase {
    /** Both slots are served while they get the same leader. */
    PREPARE,
    /** Both are closed, and the leader copies the source's keys. */
    COPY,
    /** The target serves both ranges, and the source deletes its keys. */
    RETIRE,
    /** The source is served again, and the target deletes what was copied. */
    ROLL_BACK
  }
}
