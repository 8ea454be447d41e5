package io.pika.node.objectstore;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The sorted names of a directory between two bounds. It starts as the whole directory, and narrows around the place of the last listing
 * when it holds too many. Thread-safe.
 */
final class NameWindow {
  /** @param last no name follows these */
  record Batch(List<String> names, boolean last) {}

  private final NavigableSet<String> names = new TreeSet<>();
  private final int capacity;
  /** Both bounds are exclusive. */
  private String lower = "";
  /** Null if the window reaches the directory's end. */
  private @Nullable String upper;
  /** Never below the lower bound. */
  private String position;

  NameWindow(int capacity, String position) {
    this.capacity = capacity;
    this.position = position;
  }

  synchronized void add(String name) {
    if (name.compareTo(lower) > 0 && (upper == null || name.compareTo(upper) < 0) && names.add(name)
        && names.size() > capacity) {
      narrow();
    }
  }

  synchronized void remove(String name) {
    names.remove(name);
  }

  /** Gives up a quarter of the names. Some before the position stay, because the next listing often starts where the last one did. */
  synchronized void narrow() {
    int kept = names.size() - names.size() / 4;
    int before = names.headSet(position, true).size();
    for (; before > kept / 4 && names.size() > kept; before--) {
      lower = names.removeFirst();
    }
    while (names.size() > kept) {
      upper = names.removeLast();
    }
  }

  /** Empty and not the last if the names that follow are outside the window. */
  synchronized Batch next(String after, int limit) {
    if (after.compareTo(lower) < 0) {
      return new Batch(List.of(), false);
    }
    position = after;
    List<String> batch = new ArrayList<>();
    Iterator<String> following = names.tailSet(after, false).iterator();
    while (batch.size() < limit && following.hasNext()) {
      batch.add(following.next());
    }
    return new Batch(batch, upper == null && !following.hasNext());
  }

  synchronized int size() {
    return names.size();
  }
}
