package io.pika.cli.transfer;

import io.pika.cli.show.Cells;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the chosen source has and the table will not, counted by kind. Thread-safe. */
public final class Omissions {
  private static final int MAX_NAMES = 100;

  /**
   * One kind of data that the import left out.
   *
   * @param names the first keys, or other items, that are affected
   */
  public record Omission(String what, long count, List<String> names) {
    public Omission {
      names = List.copyOf(names);
    }

    public String describe() {
      return Cells.count(count, what)
          + (names.isEmpty() ? "" : ": " + String.join(", ", names));
    }
  }

  private final Map<String, Long> counts = new TreeMap<>();
  private final Map<String, Set<String>> names = new HashMap<>();

  /**
   * Records items that the import left out.
   *
   * @param what a plural noun phrase
   */
  public synchronized void add(String what, long count, String name) {
    counts.merge(what, count, Long::sum);
    Set<String> named = names.computeIfAbsent(what, first -> new TreeSet<>());
    if (named.size() < MAX_NAMES) {
      named.add(name);
    }
  }

  public synchronized List<Omission> all() {
    return counts.entrySet().stream().map(each -> new Omission(each.getKey(), each.getValue(),
        List.copyOf(names.getOrDefault(each.getKey(), Set.of())))).toList();
  }
}
