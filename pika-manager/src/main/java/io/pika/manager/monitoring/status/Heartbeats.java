package io.pika.manager.monitoring.status;

import io.pika.core.model.WalGroup;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.core.rpc.WalGroupStatus;
import io.pika.manager.control.NodeReports;
import io.pika.manager.control.Term;
import io.pika.manager.state.cluster.NodeRecord;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads heartbeats, ignoring those of nodes that have since gone silent. */
final class Heartbeats {
  private Heartbeats() {}

  /** An empty message unless the node is alive. */
  static HeartbeatRequest of(Term term, int node) {
    NodeReports.Report report = term.reports().report(node);
    return report == null || !term.reports().of(node).isAlive()
        ? HeartbeatRequest.getDefaultInstance()
        : report.heartbeat();
  }

  /** What live nodes report of the group, by node id. A member that is being replaced may still lead it. */
  static SortedMap<Integer, WalGroupStatus> of(Term term, WalGroup group) {
    SortedMap<Integer, WalGroupStatus> reports = new TreeMap<>();
    for (NodeRecord node : term.state().nodes()) {
      of(term, node.id()).getWalGroupsList().stream().filter(status -> status.getGroup() == group.id())
          .forEach(status -> reports.put(node.id(), status));
    }
    return reports;
  }
}
