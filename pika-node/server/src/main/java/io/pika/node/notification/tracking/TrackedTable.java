package io.pika.node.notification.tracking;

import io.pika.core.bytes.Bytes;
import io.pika.node.notification.feed.FeedListener;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** This node's tracking clients of one table. Its monitor guards its collections and the state of all its trackers. */
final class TrackedTable implements FeedListener {
  final int id;
  private final Set<Tracker> trackers = new HashSet<>();
  /** BCAST and NOLOOP clients, which look at every change. */
  private final Set<Tracker> unfiltered = new HashSet<>();
  private final Map<Bytes, Set<Tracker>> readers = new HashMap<>();

  TrackedTable(int id) {
    this.id = id;
  }

  void add(Tracker tracker, TrackingOptions options) {
    trackers.add(tracker);
    if (options.has(TrackingOptions.Option.BCAST) || options.has(TrackingOptions.Option.NOLOOP)) {
      unfiltered.add(tracker);
    }
  }

  void remove(Tracker tracker) {
    trackers.remove(tracker);
    unfiltered.remove(tracker);
  }

  void index(Bytes key, Tracker tracker) {
    readers.computeIfAbsent(key, _ -> HashSet.newHashSet(1)).add(tracker);
  }

  void unindex(Bytes key, Tracker tracker) {
    readers.computeIfPresent(key, (_, all) -> all.remove(tracker) && all.isEmpty() ? null : all);
  }

  @Override
  public synchronized void event(byte[] event) {
    Bytes key = Bytes.of(event);
    unfiltered.forEach(tracker -> tracker.changed(key));
    for (Tracker tracker : List.copyOf(readers.getOrDefault(key, Set.of()))) {
      if (!unfiltered.contains(tracker)) {
        tracker.changed(key);
      }
    }
  }

  @Override
  public synchronized void gap() {
    trackers.forEach(Tracker::flush);
  }
}
