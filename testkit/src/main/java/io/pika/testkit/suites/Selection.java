package io.pika.testkit.suites;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Chooses long suites for a change, until they fill a time cap: first a shard, so that every suite runs now and then, next the suites that
 * were edited, and last those whose owners have changed most.
 *
 * @param chosen each suite to run, with the reason
 * @param overCap each suite that has a reason to run but does not fit
 */
record Selection(Map<Suite, Reason> chosen, Map<Suite, Reason> overCap) {
  /** A prime, so that commits at regular intervals reach every shard. */
  static final int SHARDS = 11;

  enum Reason {
    SHARD, EDITED, OWNER
  }

  /** @param capSeconds in the unit of {@link Suite#seconds} */
  static Selection of(List<Suite> table, List<String> changedFiles, Instant commitTime, double capSeconds) {
    List<Suite> quickestFirst = table.stream().filter(suite -> suite.tier() == Suite.Tier.LONG)
        .sorted(Comparator.comparingInt(Suite::seconds).thenComparing(Suite::name)).toList();
    Map<Suite, Reason> wanted = new LinkedHashMap<>();
    IntStream.iterate(shard(commitTime), index -> index < quickestFirst.size(), index -> index + SHARDS)
        .forEach(index -> wanted.put(quickestFirst.get(index), Reason.SHARD));
    quickestFirst.stream().filter(suite -> changedFiles.stream().anyMatch(suite::isSource))
        .forEach(suite -> wanted.putIfAbsent(suite, Reason.EDITED));
    quickestFirst.stream().filter(suite -> suite.countOwned(changedFiles) > 0)
        .sorted(Comparator.comparingLong((Suite suite) -> suite.countOwned(changedFiles)).reversed())
        .forEach(suite -> wanted.putIfAbsent(suite, Reason.OWNER));

    Selection selection = new Selection(new LinkedHashMap<>(), new LinkedHashMap<>());
    wanted.forEach((suite, reason) -> {
      List<Suite> together = new ArrayList<>(selection.chosen.keySet());
      together.add(suite);
      (worstSeconds(together) <= capSeconds ? selection.chosen : selection.overCap).put(suite, reason);
    });
    return selection;
  }

  /** Advances every hour. */
  static int shard(Instant commitTime) {
    return Math.floorMod(commitTime.getEpochSecond() / 3600, SHARDS);
  }

  /** Two suites run at a time, and the longest may start last. */
  static double worstSeconds(List<Suite> suites) {
    return (suites.stream().mapToInt(Suite::seconds).sum()
        + suites.stream().mapToInt(Suite::seconds).max().orElse(0)) / 2.0;
  }
}
