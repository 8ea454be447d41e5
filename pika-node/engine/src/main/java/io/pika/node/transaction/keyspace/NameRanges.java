package io.pika.node.transaction.keyspace;

import io.pika.node.store.api.KeyRange.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A union of name ranges. */
final class NameRanges {
  /** By their start. They neither overlap nor touch. */
  private final NavigableMap<byte[], NameRange> ranges = new TreeMap<>(NameRange::compare);

  /** Returns the action that undoes the addition, once all later ones are undone. */
  Runnable add(NameRange range) {
    List<NameRange> merged = new ArrayList<>();
    byte[] from = range.from();
    byte[] to = range.to();
    Map.Entry<byte[], NameRange> next = ranges.floorEntry(to);
    while (next != null && NameRange.compare(next.getValue().to(), from) >= 0) {
      NameRange old = next.getValue();
      from = NameRange.compare(old.from(), from) < 0 ? old.from() : from;
      to = NameRange.compare(old.to(), to) > 0 ? old.to() : to;
      merged.add(old);
      ranges.remove(old.from());
      next = ranges.floorEntry(to);
    }
    NameRange union = new NameRange(from, to);
    ranges.put(from, union);
    return () -> {
      ranges.remove(union.from());
      merged.forEach(old -> ranges.put(old.from(), old));
    };
  }

  @Nullable
  NameRange containing(byte[] name) {
    Map.Entry<byte[], NameRange> found = ranges.floorEntry(name);
    return found != null && found.getValue().contains(name) ? found.getValue() : null;
  }

  /** The member in which a walk over the range starts. */
  @Nullable
  NameRange atStartOf(NameRange range, Order order) {
    if (order == Order.UP) {
      return containing(range.from());
    }
    Map.Entry<byte[], NameRange> found = ranges.lowerEntry(range.to());
    return found != null && NameRange.compare(found.getValue().to(), range.to()) >= 0
        ? found.getValue()
        : null;
  }

  boolean encloses(NameRange range) {
    NameRange found = containing(range.from());
    return found != null && NameRange.compare(found.to(), range.to()) >= 0;
  }

  void clear() {
    ranges.clear();
  }
}
