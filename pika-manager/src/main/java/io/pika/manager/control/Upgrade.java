package io.pika.manager.control;

import io.pika.core.model.FeatureLevel;
import io.pika.core.rpc.HeartbeatRequest;
import io.pika.manager.metadata.store.StateStore;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import io.pika.manager.state.rules.Decider;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Collects the feature levels that the running processes support. They are not stored: level 1 has no place for them. */
public final class Upgrade {
  private final ClusterState state;
  private final NodeReports reports;
  private final StateStore store;

  Upgrade(ClusterState state, NodeReports reports, StateStore store) {
    this.state = state;
    this.reports = reports;
    this.store = store;
  }

  /** The highest level that a node supports; 0 until its process has sent a heartbeat in this term. */
  public int levelOf(int node) {
    return heartbeat(node).map(Upgrade::level).orElse(0);
  }

  /** The request that finalizes the upgrade. Reads the metadata store. */
  public Request.FinalizeUpgrade request() {
    Map<Request.Voter, Integer> levels = new HashMap<>();
    for (NodeRecord node : state.nodes()) {
      heartbeat(node.id())
          .ifPresent(last -> levels.put(new Request.Voter(node.id(), last.getStartedAtMs()), level(last)));
    }
    return new Request.FinalizeUpgrade(levels, store.oldManagers());
  }

  /** Why finalizing would be refused now; null if it would succeed or is done. */
  public @Nullable Refusal refusal() {
    return Decider.decide(state, request(), 0) instanceof Decision.Rejected rejected
        ? rejected.refusal()
        : null;
  }

  private Optional<HeartbeatRequest> heartbeat(int node) {
    return Optional.ofNullable(reports.report(node)).map(NodeReports.Report::heartbeat)
        .filter(heartbeat -> !heartbeat.equals(HeartbeatRequest.getDefaultInstance()));
  }

  private static int level(HeartbeatRequest heartbeat) {
    return Math.max(FeatureLevel.CLASSIC, heartbeat.getMaxFeatureLevel());
  }
}
