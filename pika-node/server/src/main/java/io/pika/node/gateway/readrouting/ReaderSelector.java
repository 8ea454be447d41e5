package io.pika.node.gateway.readrouting;

import io.pika.core.model.ComputeLayout;
import io.pika.core.model.Table;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * Picks the reader of a key, for one table. Rendezvous hashing gives each reader its own part of the keys to cache, the same on every
 * gateway, and moves only one reader's part when the readers change. Thread-safe; a hot path.
 */
final class ReaderSelector {
  static final long AVOID_MS = 1000;

  private static final int SAMPLE_ONE_IN = 8;
  /** Keys share counters. A collision only spreads a cold key. */
  private static final int COUNTERS = 4096;
  /** The counters are halved after this many samples, so a key is hot from between 1/32 and 1/16 of the reads. */
  private static final int WINDOW_SAMPLES = 512;
  private static final int HOT_SAMPLES = 32;

  /** Written under the lock and read without it: a stale count is harmless. */
  private final short[] counts = new short[COUNTERS];
  private int samples;
  private final Map<Integer, Long> avoidedUntilMs = new ConcurrentHashMap<>();

  static long hash(byte[] key) {
    return mix(Arrays.hashCode(key));
  }

  /** The ready readers that have not failed recently. */
  List<Integer> candidates(Table table, long nowMs) {
    if (!avoidedUntilMs.isEmpty()) {
      avoidedUntilMs.values().removeIf(untilMs -> untilMs <= nowMs);
    }
    List<Integer> nodes = new ArrayList<>();
    for (ComputeLayout.Reader reader : table.layout().readers()) {
      if (reader.ready() && !avoidedUntilMs.containsKey(reader.node())) {
        nodes.add(reader.node());
      }
    }
    return nodes;
  }

  void avoid(int node, long nowMs) {
    avoidedUntilMs.put(node, nowMs + AVOID_MS);
  }

  static int owner(long keyHash, List<Integer> nodes) {
    int best = nodes.getFirst();
    long bestScore = Long.MIN_VALUE;
    for (int node : nodes) {
      long score = mix(keyHash + node);
      if (score > bestScore) {
        best = node;
        bestScore = score;
      }
    }
    return best;
  }

  /** Counts a read, and returns whether its key is hot. */
  boolean count(long keyHash, RandomGenerator random) {
    int counter = Math.floorMod(keyHash, COUNTERS);
    if (random.nextInt(SAMPLE_ONE_IN) == 0) {
      sample(counter);
    }
    return counts[counter] >= HOT_SAMPLES;
  }

  private synchronized void sample(int counter) {
    counts[counter]++;
    if (++samples == WINDOW_SAMPLES) {
      samples = 0;
      for (int i = 0; i < COUNTERS; i++) {
        counts[i] = (short) (counts[i] / 2);
      }
    }
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
    return mixed ^ (mixed >>> 31);
  }
}
