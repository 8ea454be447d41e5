package io.pika.node.store.slot;

import io.pika.node.store.api.WatchStamp;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * For the most recently watched keys of a serverless slot, the index of a record after which they were not written. Writes to other keys
 * displace nothing, and the state is small enough to hand to the next writer. Indexes compare across epochs, because a client receives a
 * stamp only after its record is committed. Guarded by the slot's lock.
 *
 * <pre>| clearedAt 8 | for each key or collection: hash 8, index 8 |</pre>
 */
public final class WatchedHashes {
  private static final int MAX_HASHES = 1024;

  private final long epoch;
  private final SequencedMap<Long, Long> unchangedAfter = new LinkedHashMap<>();
  /** The index of the newest record that deleted all keys. */
  private long clearedAt;
  private long newestStamp = -1;
  /** No key at all was written after this record. Known only in a restored state. */
  private long allUnchangedAfter = Long.MAX_VALUE;
  /** The record that this state was restored from, or -1. */
  private long restoredFrom = -1;
  private long restoredWatchMs;

  WatchedHashes(long epoch) {
    this.epoch = epoch;
  }

  long epoch() {
    return epoch;
  }

  /** The slot's index at the last WATCH on this node, or -1. */
  public long newestStamp() {
    return newestStamp;
  }

  public void add(byte[] key, WatchStamp stamp) {
    newestStamp = stamp.index();
    add(WatchLog.hash(key), stamp.index());
    if (stamp.collection() != 0) {
      add(WatchLog.hash(stamp.collection()), stamp.index());
    }
  }

  private void add(long hash, long index) {
    unchangedAfter.putLast(hash, Math.min(index, unchangedAfter.getOrDefault(hash, index)));
    if (unchangedAfter.size() > MAX_HASHES) {
      unchangedAfter.pollFirstEntry();
    }
  }

  /** The key's watchers must all abort, so nothing is left to know about it. A write that is rolled back still counts. */
  void written(long hash, long index) {
    unchangedAfter.remove(hash);
    allUnchangedAfter = Math.max(allUnchangedAfter, index);
  }

  void cleared(long index) {
    clearedAt = index;
  }

  /** False if the key was written after the stamp, or that is unknown. */
  public boolean isUnchanged(byte[] key, WatchStamp stamp) {
    return !(stamp.wasThere() && clearedAt > stamp.index()) && isUnchanged(WatchLog.hash(key), stamp)
        && (stamp.collection() == 0 || isUnchanged(WatchLog.hash(stamp.collection()), stamp));
  }

  private boolean isUnchanged(long hash, WatchStamp stamp) {
    return unchangedAfter.getOrDefault(hash, allUnchangedAfter) <= stamp.index();
  }

  public boolean isEmpty() { return unchangedAfter.isEmpty(); }

  /** Whether this record holds the state, and no key was watched since. */
  public boolean isSavedIn(long index) {
    return restoredFrom == index && newestStamp < 0;
  }

  /** A time at or after the last WATCH. */
  public long lastWatchMs(long nowMs) {
    return newestStamp < 0 ? restoredWatchMs : nowMs;
  }

  public byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(Long.BYTES * (1 + 2 * unchangedAfter.size())).putLong(clearedAt);
    unchangedAfter.forEach((hash, index) -> out.putLong(hash).putLong(index));
    return out.array();
  }

  /**
   * Adopts the previous writer's state, and the time of its last WATCH if that follows.
   *
   * @param index of the slot's newest record, which holds this state and nothing else
   */
  public void restore(ByteBuffer in, long index, long nowMs) {
    restoredFrom = index;
    allUnchangedAfter = index - 1;
    clearedAt = in.getLong();
    while (in.remaining() >= 2 * Long.BYTES) {
      add(in.getLong(), in.getLong());
    }
    restoredWatchMs = in.remaining() == Long.BYTES ? in.getLong() : nowMs;
  }
}
