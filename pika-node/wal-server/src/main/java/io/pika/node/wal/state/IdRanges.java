package io.pika.node.wal.state;

import io.pika.core.rpc.WalIdRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A set of table ids, kept as ranges that neither overlap nor touch. */
final class IdRanges {
  /** The last id of each range, by its first. */
  private final NavigableMap<Integer, Integer> ranges = new TreeMap<>();

  static WalIdRange range(int first, int last) {
    return WalIdRange.newBuilder().setFirst(first).setLast(last).build();
  }

  boolean contains(int id) {
    Map.Entry<Integer, Integer> range = ranges.floorEntry(id);
    return range != null && id <= range.getValue();
  }

  void add(WalIdRange added) {
    int first = added.getFirst();
    int last = added.getLast();
    Map.Entry<Integer, Integer> before = ranges.floorEntry(first);
    if (before != null && before.getValue() >= first - 1) {
      first = before.getKey();
    }
    for (var next = ranges.ceilingEntry(first); next != null
        && next.getKey() - 1 <= last; next = ranges.ceilingEntry(first)) {
      last = Math.max(last, next.getValue());
      ranges.remove(next.getKey());
    }
    ranges.put(first, last);
  }

  int rangeCount() {
    return ranges.size();
  }

  /** Ascending. */
  List<WalIdRange> toList() {
    return ranges.entrySet().stream().map(each -> range(each.getKey(), each.getValue())).toList();
  }

  /** The ids between the ranges. */
  List<WalIdRange> gaps() {
    List<WalIdRange> all = toList();
    List<WalIdRange> gaps = new ArrayList<>();
    for (int i = 1; i < all.size(); i++) {
      gaps.add(range(all.get(i - 1).getLast() + 1, all.get(i).getFirst() - 1));
    }
    return gaps;
  }
}
