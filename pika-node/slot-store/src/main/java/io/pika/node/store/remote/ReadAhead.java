package io.pika.node.store.remote;

import java.util.Arrays;

/** Sizes the scans of one slot. A scan that starts where a recent one ended is sequential, and reads four times as much. Thread-safe. */
final class ReadAhead {
  private static final int MIN_BYTES = 8 << 10;
  private static final int MAX_BYTES = 1 << 20;
  private static final int STREAMS = 16;

  private final int maxBytes;
  private final int[] endHashes = new int[STREAMS];
  private final int[] windows = new int[STREAMS];
  private int oldest;

  ReadAhead(long cacheBytes) {
    this.maxBytes = Math.clamp(cacheBytes / 32, MIN_BYTES, MAX_BYTES);
  }

  synchronized int windowBytes(byte[] start) {
    int hash = Arrays.hashCode(start);
    int previous = 0;
    for (int i = 0; i < STREAMS; i++) {
      previous = endHashes[i] == hash ? Math.max(previous, windows[i]) : previous;
    }
    return Math.clamp(4L * previous, MIN_BYTES, maxBytes);
  }

  synchronized void ended(byte[] end, int windowBytes) {
    endHashes[oldest] = Arrays.hashCode(end);
    windows[oldest] = windowBytes;
    oldest = (oldest + 1) % STREAMS;
  }
}
