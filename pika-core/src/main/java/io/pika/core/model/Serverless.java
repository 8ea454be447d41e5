package io.pika.core.model;

import io.pika.core.bytes.Bytes;

/**
 * What a serverless table has in addition to a classic one. Each slot range names its writer as the only replica. A suspended table has one
 * range with {@link SlotRange#NO_LEADER}. Every new writer gets an epoch above all others of the table.
 *
 * @param walGroup id of the {@link WalGroup} that holds its log; never changes
 * @param suspendAfterMs idle time before it is suspended; 0: never
 * @param retentionMs how far back a branch can start; 0: only at the present
 * @param historyFromMs no branch starts before this time, so a storage server may delete older history while the object store is too full
 *     to record that; 0 until then. Never decreases
 */
public record Serverless(int walGroup, Storage storage, long suspendAfterMs, Activation activation,
    long retentionMs, ComputeLayout layout, Scaling scaling, long historyFromMs) {
  public static final int MAX_SLOTS = 1024;
  public static final long DEFAULT_RETENTION_MS = 24 * 3_600_000L;

  public Serverless(int walGroup, Storage storage, long suspendAfterMs, Activation activation,
      long retentionMs, ComputeLayout layout, Scaling scaling) {
    this(walGroup, storage, suspendAfterMs, activation, retentionMs, layout, scaling, 0);
  }

  /** With one writer and no readers. */
  public Serverless(int walGroup, Storage storage, long suspendAfterMs, Activation activation,
      long retentionMs) {
    this(walGroup, storage, suspendAfterMs, activation, retentionMs, ComputeLayout.EMPTY, Scaling.DEFAULT);
  }

  /** With the default retention. */
  public Serverless(int walGroup, Storage storage, long suspendAfterMs, Activation activation) {
    this(walGroup, storage, suspendAfterMs, activation, DEFAULT_RETENTION_MS);
  }

  /**
   * The storage server assigned to a table, and the location of its objects.
   *
   * @param node id of the storage server
   * @param generation grows whenever another server takes over, from 1
   * @param prefix of the table's object keys, ending in a slash; never changes and is never reused
   */
  public record Storage(int node, long generation, String prefix) {}

  public enum Phase {
    /** No compute node. */
    SUSPENDED,
    /** A compute node is fencing the WAL and loading the data. */
    WAKING,
    ACTIVE,
    /** The compute node admits no commands and is committing those in flight. */
    SUSPENDING
  }

  /**
   * A table's state in the cycle of waking and suspending.
   *
   * @param error why the table does not wake, for clients and operators; empty if there is no error
   * @param keys key count at the last clean suspend
   * @param idleWaits the blocking commands known to find nothing in the suspended table, encoded by its last compute node for gateways.
   *     Empty in other phases and after a compute failure
   * @param nextExpiryMs no key of the suspended table expires before this time; 0 if none expires at all. Needs feature level 3
   */
  public record Activation(Phase phase, String error, long keys, Bytes idleWaits, long nextExpiryMs) {
    public static final int MAX_IDLE_WAITS_BYTES = 8192;
    /** As {@code nextExpiryMs}, when the table's last writer could not tell. */
    public static final long UNKNOWN_EXPIRY = 1;

    public Activation(Phase phase, String error, long keys, Bytes idleWaits) {
      this(phase, error, keys, idleWaits, 0);
    }

    public Activation withNextExpiry(long atMs) {
      return new Activation(phase, error, keys, idleWaits, atMs);
    }

    public static Activation of(Phase phase, long keys) {
      return new Activation(phase, "", keys, Bytes.of(new byte[0]));
    }
  }

  public Phase phase() {
    return activation.phase();
  }

  public Serverless with(Activation changed) {
    return new Serverless(walGroup, storage, suspendAfterMs, changed, retentionMs, layout, scaling,
        historyFromMs);
  }

  public Serverless with(Storage changed) {
    return new Serverless(walGroup, changed, suspendAfterMs, activation, retentionMs, layout, scaling,
        historyFromMs);
  }

  public Serverless with(ComputeLayout changed) {
    return new Serverless(walGroup, storage, suspendAfterMs, activation, retentionMs, changed, scaling,
        historyFromMs);
  }

  public Serverless with(Scaling changed) {
    return new Serverless(walGroup, storage, suspendAfterMs, activation, retentionMs, layout, changed,
        historyFromMs);
  }

  public Serverless withSuspendAfter(long ms) {
    return new Serverless(walGroup, storage, ms, activation, retentionMs, layout, scaling, historyFromMs);
  }

  public Serverless withRetention(long ms) {
    return new Serverless(walGroup, storage, suspendAfterMs, activation, ms, layout, scaling, historyFromMs);
  }

  /** Ignores a time before the present one. */
  public Serverless withHistoryFrom(long ms) {
    return new Serverless(walGroup, storage, suspendAfterMs, activation, retentionMs, layout, scaling,
        Math.max(historyFromMs, ms));
  }
}
