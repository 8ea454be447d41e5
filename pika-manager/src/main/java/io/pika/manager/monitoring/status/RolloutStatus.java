package io.pika.manager.monitoring.status;

import io.pika.manager.state.Revisions;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.cluster.Rollout;
import io.pika.manager.state.table.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * How far the active tables have followed the rollout's rules.
 *
 * @param pending tables that have a node of another revision than they should
 * @param running by revision, the tables that have a node of it
 * @param wanted by revision, the tables that the rules assign to it
 */
public record RolloutStatus(int tables, int pending, Map<String, Integer> running,
    Map<String, Integer> wanted) {
  public static RolloutStatus of(StateView state) {
    Map<String, Integer> running = new TreeMap<>();
    Map<String, Integer> wanted = new TreeMap<>();
    int tables = 0;
    int pending = 0;
    for (TableRecord table : state.serverless().assigned()) {
      List<NodeRecord> nodes = table.computeNodes().stream().map(state::node).filter(Objects::nonNull)
          .toList();
      nodes.stream().map(Revisions::of).distinct()
          .forEach(revision -> running.merge(revision, 1, Integer::sum));
      String revision = Revisions.wanted(state, table);
      wanted.merge(revision.isEmpty() ? Rollout.BASE : revision, 1, Integer::sum);
      tables++;
      pending += nodes.stream().allMatch(node -> Revisions.fits(state, table, node)) ? 0 : 1;
    }
    return new RolloutStatus(tables, pending, running, wanted);
  }
}
