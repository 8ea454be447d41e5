package io.pika.node.store.slot;

import io.pika.node.store.api.KeyspaceCounters;

/** One slot's hits, misses, and expired and evicted keys. Guarded by the slot's lock. */
public final class SlotCounters {
  private long hits;
  private long misses;
  private long expiredKeys;
  private long evictedKeys;

  public void countLookups(int found, int missed) {
    hits += found;
    misses += missed;
  }

  public void countEvictedKeys(int count) {
    evictedKeys += count;
  }

  public void countExpiredKey() {
    expiredKeys++;
  }

  public KeyspaceCounters snapshot() {
    return new KeyspaceCounters(hits, misses, expiredKeys, evictedKeys);
  }

  public void restore(KeyspaceCounters before) {
    hits = before.hits();
    misses = before.misses();
    expiredKeys = before.expiredKeys();
    evictedKeys = before.evictedKeys();
  }

  public void reset() {
    hits = 0;
    misses = 0;
    expiredKeys = 0;
    evictedKeys = 0;
  }
}
