package io.pika.node.store.remote;

import io.pika.node.storage.TableReads;
import io.pika.node.store.format.Layout;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Caches the keys of a slot in which lookups keep finding keys absent, so that later inserts need no request. It scans in key order and
 * leaves out the values. The storage server still reads past them, so each absent key pays for a fixed number of scanned bytes, and a
 * few inserts never download a large table. Thread-safe.
 */
final class KeyLoader {
  /** A lookup of a stored key reads as much: one chunk. */
  private static final int BYTES_PER_ABSENT_KEY = 64 << 10;
  /** Fewer absent keys start no scan. */
  private static final int FREE_ABSENT_KEYS = 256;
  private static final int STEP_BYTES = 2 << 20;
  private static final int FIRST_STEP_KEYS = 16;
  private static final int MAX_STEP_KEYS = 8192;
  /** What a key is assumed to take in a page. */
  private static final int CACHED_KEY_BYTES = 96;

  private final AtomicLong creditBytes = new AtomicLong(-(long) FREE_ABSENT_KEYS * BYTES_PER_ABSENT_KEY);
  private final ReentrantLock scanning = new ReentrantLock();
  private byte[] position = Layout.META_FROM;
  private int stepKeys = FIRST_STEP_KEYS;
  private volatile boolean finished;

  /** Does nothing unless the keys of the whole table fit into half of the cache. */
  KeyLoader(long cacheBytes, long tableKeys) {
    this.finished = tableKeys > cacheBytes / 2 / CACHED_KEY_BYTES;
  }

  /** Counts keys that a request found absent, and makes at most one request, unless another thread is making one. */
  void foundAbsent(int keys, RemoteSnapshot snapshot) {
    if (finished || creditBytes.addAndGet((long) keys * BYTES_PER_ABSENT_KEY) < STEP_BYTES
        || !scanning.tryLock()) {
      return;
    }
    try {
      if (!finished && snapshot.isCacheable()) {
        step(snapshot);
      }
    } finally {
      scanning.unlock();
    }
  }

  private void step(RemoteSnapshot snapshot) {
    creditBytes.addAndGet(-STEP_BYTES);
    Page page = snapshot.read(new TableReads.Range(position, Layout.META_TO, TableReads.Direction.FORWARD),
        new TableReads.Limits(stepKeys, STEP_BYTES, Page.SHORT_VALUE_BYTES));
    long scannedBytes = page.data.length;
    for (int row = 0; row < page.rows(); row++) {
      scannedBytes += page.valueLength(row);
    }
    creditBytes.addAndGet(STEP_BYTES - scannedBytes);
    stepKeys = Math.clamp((long) STEP_BYTES * page.rows() / Math.max(1, scannedBytes), 1,
        Math.min(MAX_STEP_KEYS, 4 * stepKeys));
    if (snapshot.fill(page)) {
      position = page.to;
      finished = Layout.ORDER.compare(position, Layout.META_TO) >= 0;
    }
  }
}
