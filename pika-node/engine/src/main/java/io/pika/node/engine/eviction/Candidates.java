package io.pika.node.engine.eviction;

import io.pika.core.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The best keys to evict among those that a sweep has seen, like the eviction pool of Redis. Bounded. Not thread-safe. */
final class Candidates {
  private static final int MAX_KEY_BYTES = 512 << 10;
  private static final int OVERHEAD_BYTES = 96;

  private final NavigableSet<Candidate> best = new TreeSet<>(
      Comparator.comparingLong(Candidate::score).thenComparingLong(Candidate::hash)
          .thenComparingInt(Candidate::slot));
  private long bytes;

  /** Equal scores are ordered by hash, and so in no order of names. */
  record Candidate(long score, long hash, int slot, Bytes key) {}

  void offer(Candidate candidate) {
    if (bytes >= MAX_KEY_BYTES && candidate.score >= best.last().score) {
      return;
    }
    bytes += best.add(candidate) ? size(candidate) : 0;
    while (bytes > MAX_KEY_BYTES + size(candidate) && best.size() > 1) {
      bytes -= size(best.removeLast());
    }
  }

  /** Removes the best ones. */
  List<Candidate> take(int count) {
    List<Candidate> taken = new ArrayList<>();
    while (taken.size() < count && !best.isEmpty()) {
      taken.add(best.removeFirst());
      bytes -= size(taken.getLast());
    }
    return taken;
  }

  private static int size(Candidate candidate) {
    return OVERHEAD_BYTES + candidate.key.size();
  }
}
