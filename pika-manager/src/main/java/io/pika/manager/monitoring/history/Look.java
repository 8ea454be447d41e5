package io.pika.manager.monitoring.history;

import io.pika.core.model.NodeRole;
import io.pika.manager.plan.Health;
import io.pika.manager.plan.Observations;
import io.pika.manager.plan.Observed;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.job.JobRecord;
import io.pika.manager.state.table.TableRecord;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The cluster at one instant, as far as {@link Comparison} reads it. Tables whose slots have one replica are left out, for they never
 * change their leader by themselves.
 */
record Look(SortedMap<Integer, Seen> nodes, SortedMap<Integer, TableRecord> replicated,
    SortedMap<Long, JobRecord> jobs) {
  /** Of more jobs than these in one look, the older ones are left out. */
  private static final int JOBS = 200;

  /** A node and how it was. */
  record Seen(NodeRecord node, Health health, long silentMs) {
    String name() {
      return node.label() + " at " + node.info().host() + ":" + node.info().clientPort();
    }
  }

  static Look at(ClusterState state, Observations observations) {
    SortedMap<Integer, Seen> nodes = new TreeMap<>();
    for (NodeRecord node : state.nodes()) {
      if (node.info().has(NodeRole.COMPUTE)) {
        continue; // one is replaced at every suspend; ServerlessEvents reports what matters
      }
      Observed observed = observations.of(node.id());
      nodes.put(node.id(), new Seen(node, observed.health(), observed.silentMs()));
    }
    SortedMap<Integer, TableRecord> replicated = new TreeMap<>();
    state.replicatedTables().forEach(table -> replicated.put(table.id(), table));
    SortedMap<Long, JobRecord> jobs = new TreeMap<>();
    state.runningJobs().forEach(job -> jobs.put(job.id(), job));
    state.jobs().stream().limit(JOBS).forEach(job -> jobs.put(job.id(), job));
    return new Look(nodes, replicated, jobs);
  }
}
