package io.pika.manager.plan;

import io.pika.core.model.SlotRange;
import io.pika.manager.state.request.LeadershipRequest.SlotSpan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a node has lately said of itself. Soft: forgotten with the process, and said again with the next heartbeat.
 *
 * @param silentMs since its last word; since the manager began to lead when there was none
 * @param appliedVersion topology version that it serves by, 0: not said yet
 * @param purged tables being dropped of which it has no data left
 * @param leaseIsOver with a margin: it serves no slot with several replicas any more
 * @param replicas by table of which it reports replicas: those of the slots that it leads that are not in step
 * @param letGo slots that it leads as far as it knows, and will not serve: they were to be handed over
 * @param serves whether it lets clients in: not while it is starting
 * @param sweptVersion it has deleted the slots that this topology version does not give it
 */
public record Observed(Health health, long silentMs, long appliedVersion, Set<Integer> purged,
    boolean leaseIsOver, Map<Integer, List<Behind>> replicas, List<LetGo> letGo,
    boolean serves, long sweptVersion) {
  /** A node that has let go of nothing. */
  public Observed(Health health, long silentMs, long appliedVersion, Set<Integer> purged,
      boolean leaseIsOver, Map<Integer, List<Behind>> replicas) {
    this(health, silentMs, appliedVersion, purged, leaseIsOver, replicas, List.of(), true, Long.MAX_VALUE);
  }

  /** A node that reports no replicas. */
  public Observed(Health health, long silentMs, long appliedVersion, Set<Integer> purged,
      boolean leaseIsOver) {
    this(health, silentMs, appliedVersion, purged, leaseIsOver, Map.of());
  }

  /** @param epoch that another leader may begin with */
  public record LetGo(int table, int from, int to, long epoch) {}

  /** A replica that does not have, or is not about to have, the newest records of some neighbouring slots. */
  public record Behind(int from, int to, int node) {}

  /** Whether it says, as the leader, that a replica of all these slots is in step. */
  public boolean saysInStep(int table, SlotRange range, int node) {
    List<Behind> behind = replicas.get(table);
    return behind != null && behind.stream().noneMatch(
        each -> each.node() == node && each.from() <= range.to() && range.from() <= each.to());
  }

  /** Of these slots, in order, those of which it says, as the leader, that a replica is in step. */
  public List<SlotSpan> inStep(int table, SlotRange range, int node) {
    List<Behind> behind = replicas.get(table);
    if (behind == null) {
      return List.of();
    }
    List<SlotSpan> inStep = new ArrayList<>();
    int next = range.from();
    for (Behind each : behind.stream().filter(each -> each.node() == node)
        .sorted(Comparator.comparingInt(Behind::from)).toList()) {
      int end = Math.min(each.from() - 1, range.to());
      if (next <= end) {
        inStep.add(new SlotSpan(next, end));
      }
      next = Math.max(next, each.to() + 1);
    }
    if (next <= range.to()) {
      inStep.add(new SlotSpan(next, range.to()));
    }
    return inStep;
  }

  public boolean isAlive() { return health == Health.ALIVE; }
}
