package io.pika.node.wal.server;

import java.io.IOException;
import java.time.Duration;

/** Decides when a member takes a snapshot, which lets it purge its log. An idle member takes none. One thread. */
public final class Compaction {
  private static final long LOG_BYTES = 64L << 20;
  /** Ratis keeps an index of all unpurged entries on the heap. */
  private static final long LOG_ENTRIES = 20_000;
  private static final long URGENT_LOG_BYTES = 8L << 20;
  private static final Duration URGENT_INTERVAL = Duration.ofSeconds(3);
  /** A new snapshot restarts a transfer of the old one, so the log may grow this many times larger during a transfer. */
  private static final int TRANSFER_FACTOR = 16;

  private final Host member;
  private final Duration interval;
  private long draftedNanos = System.nanoTime();
  private long draftedBytes;
  private long cleanedBelow = -1;

  /** The member whose log is compacted. */
  public interface Host {
    HostedStateMachine machine();

    boolean isVoter();

    boolean isSendingSnapshot();

    /** Has the drafted snapshot published and the log purged, now or soon. */
    void requestSnapshot() throws IOException;

    void deleteOldSnapshots() throws IOException;
  }

  public Compaction(Host member, Duration interval) {
    this.member = member;
    this.interval = interval;
  }

  void tick() throws IOException {
    tick(LOG_BYTES, LOG_ENTRIES);
  }

  /** For a disk that is short of space: only a snapshot frees the raft log and the segments that were trimmed. */
  void tickUrgently() throws IOException {
    tick(URGENT_LOG_BYTES, System.nanoTime() - draftedNanos < URGENT_INTERVAL.toNanos() ? LOG_ENTRIES : 1);
  }

  /** Publishes a tick after drafting, so that a follower that is slightly behind still finds its entries in the log. */
  public void tick(long maxBytes, long maxEntries) throws IOException {
    if (!member.isVoter()) {
      // Ratis closes a member that is being removed, and deadlocks if a snapshot request arrives meanwhile.
      return;
    }
    if (member.machine().snapshotIndex() > cleanedBelow) {
      cleanedBelow = member.machine().snapshotIndex();
      member.deleteOldSnapshots();
    }
    if (member.machine().hasDraft()) {
      member.requestSnapshot();
    } else if (isDue(maxBytes, maxEntries)) {
      draftedNanos = System.nanoTime();
      draftedBytes = member.machine().appliedBytes();
      member.machine().draftSnapshot();
    }
  }

  private boolean isDue(long maxBytes, long maxEntries) {
    long entries = member.machine().appliedIndex() - Math.max(0, member.machine().snapshotIndex());
    long fill = Math.max(entries / maxEntries, (member.machine().appliedBytes() - draftedBytes) / maxBytes);
    if (member.isSendingSnapshot()) {
      return fill >= TRANSFER_FACTOR;
    }
    return entries > 0 && (fill > 0 || System.nanoTime() - draftedNanos >= interval.toNanos());
  }
}
