package io.pika.manager.plan.serverless;

import io.pika.manager.state.cluster.Rollout;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Divides the compute pool among revisions. */
public final class RevisionPools {
  private RevisionPools() {}

  /**
   * The idle nodes to keep, by revision. Each revision in use gets a full pool. A completed rollout keeps one node of its predecessor, which
   * makes a rollback quick and lets tables wake if the new revision cannot start.
   */
  public static Map<String, Integer> spares(Rollout rollout, String region, int poolSize) {
    List<String> reachable = rollout.reachable(region);
    Map<String, Integer> spares = new LinkedHashMap<>();
    reachable.reversed().forEach(revision -> spares.put(revision, poolSize));
    spares.putIfAbsent(rollout.withoutRulesOf(reachable.getLast()).reachable(region).getLast(),
        Math.min(1, poolSize));
    return spares;
  }

  /**
   * The processes to run, by revision. Within {@code max}, awaited nodes come before spares, and revisions take turns.
   *
   * @param assigned nodes that have tables
   * @param awaited nodes that readers and moves wait for; they count as spares
   */
  public static Map<String, Integer> processes(Map<String, Integer> assigned, Map<String, Integer> awaited,
      Map<String, Integer> spares, int max) {
    Map<String, Integer> processes = new TreeMap<>(assigned);
    int room = max - assigned.values().stream().mapToInt(Integer::intValue).sum();
    for (Map<String, Integer> demand : List.of(awaited, spares)) {
      int rounds = demand.values().stream().max(Integer::compare).orElse(0);
      for (int round = 1; round <= rounds; round++) {
        for (Map.Entry<String, Integer> each : demand.entrySet()) {
          int idle = processes.getOrDefault(each.getKey(), 0) - assigned.getOrDefault(each.getKey(), 0);
          if (room > 0 && idle < Math.min(round, each.getValue())) {
            processes.merge(each.getKey(), 1, Integer::sum);
            room--;
          }
        }
      }
    }
    return processes;
  }
}
