package io.pika.node.storage.server;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The tables that a poll must visit. An idle table is left out until it is touched or its deadline comes. Thread-safe. */
final class PollSet {
  static final long NEVER = Long.MAX_VALUE;

  /** A table that is due, with the stamp of its last touch. */
  record Due(int table, long stamp) {}

  private record Deadline(long atMs, int table) {}

  private final Map<Integer, Due> due = new TreeMap<>();
  private final Map<Integer, Deadline> deadlineOfTable = new HashMap<>();
  private final NavigableSet<Deadline> deadlines = new TreeSet<>(
      Comparator.comparingLong(Deadline::atMs).thenComparingInt(Deadline::table));
  private long touches;

  /** Call it after the change that the next poll should see. */
  synchronized void touch(int table) {
    Deadline deadline = deadlineOfTable.remove(table);
    if (deadline != null) {
      deadlines.remove(deadline);
    }
    due.put(table, new Due(table, ++touches));
  }

  synchronized List<Due> due(long nowMs) {
    while (!deadlines.isEmpty() && deadlines.first().atMs <= nowMs) {
      touch(deadlines.first().table);
    }
    return List.copyOf(due.values());
  }

  synchronized boolean isDue(int table) {
    return due.containsKey(table);
  }

  /** Does nothing if the table was touched since it was listed. */
  synchronized void park(Due listed, long untilMs) {
    if (due.remove(listed.table, listed) && untilMs != NEVER) {
      Deadline deadline = new Deadline(untilMs, listed.table);
      deadlineOfTable.put(listed.table, deadline);
      deadlines.add(deadline);
    }
  }
}
