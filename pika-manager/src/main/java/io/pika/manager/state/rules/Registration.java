package io.pika.manager.state.rules;

import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node's first word after each start: who it is, and whether this cluster knows it as that. */
public final class Registration {
  public static final String RESTORE_HINT = "If the manager's metadata is lost or old, stop the manager, move its store away"
      + " and run pika meta restore";
  static final int MAX_TEXT = 253;

  private Registration() {}

  static Decision decide(StateView state, Request.RegisterNode request, long nowMs) {
    NodeInfo info = request.info();
    String ours = state.cluster().clusterId();
    if (!request.clusterId().isEmpty() && !request.clusterId().equals(ours)) {
      return refuse("wrong_cluster", "the node's directory belongs to cluster " + request.clusterId()
          + ", but this manager belongs to cluster " + ours,
          "check the node's settings dir and manager. " + RESTORE_HINT);
    }
    if (info.host().isEmpty() || info.host().length() > MAX_TEXT || info.zone().length() > MAX_TEXT
        || request.storeId().isEmpty() || request.storeId().length() > MAX_TEXT
        || request.softwareVersion().length() > MAX_TEXT || !isPort(info.clientPort())
        || info.tlsPort() != 0 && !isPort(info.tlsPort()) || !isPort(info.peerPort())
        || !isPort(info.adminPort())) {
      return new Decision.Rejected(
          Refusal.invalid("invalid_node", "a registration needs a host, three ports and a store id", ""));
    }
    Refusal unsupported = FeatureLevels.refusal(state, request);
    Refusal refusal = unsupported != null ? unsupported : RoleRules.ofProfile(info);
    if (refusal != null) {
      return new Decision.Rejected(refusal);
    }
    NodeRecord sameStore = state.nodeOfStore(request.storeId());
    int id = info.id() != 0 || sameStore == null ? info.id() : sameStore.id();
    if (id == 0) {
      int fresh = state.counters().nextNode();
      return new Decision.Accepted(List.of(new Change.CountersPut(state.counters().nodeTaken()),
          new Change.NodePut(record(request, fresh, nowMs, null, state))), fresh);
    }
    NodeRecord known = state.node(id);
    if (known == null) {
      return refuse("node_removed", "node " + id + " was removed from this cluster",
          "start it with an empty directory; it becomes a new node");
    }
    if (!known.storeId().equals(request.storeId())
        && !known.storeId().equals(NodeRecord.UNKNOWN_STORE + id)) {
      return refuse("wrong_store",
          "node " + id + " is registered with another directory (store " + known.storeId()
              + ", this one is " + request.storeId() + ")",
          "two directories cannot share a node id; if this one is a copy, start the node with an "
              + "empty directory");
    }
    NodeRecord now = record(request, id, known.registeredAtMs(), known, state);
    Refusal inUse = RoleRules.ofChange(state, known, now);
    if (inUse != null) {
      return new Decision.Rejected(inUse);
    }
    return new Decision.Accepted(now.equals(known) ? List.of() : List.of(new Change.NodePut(now)), id);
  }

  /** Another process begins anew: it does not lead by what was decided before. */
  private static NodeRecord record(Request.RegisterNode request, int id, long registeredAtMs,
      @Nullable NodeRecord known, StateView state) {
    long version = state.nextVersion();
    NodeInfo info = request.info();
    NodeProfile profile = state.config().featureLevel() < FeatureLevel.SERVERLESS
        ? NodeProfile.CLASSIC
        : info.profile().withShared(known != null && known.isShared());
    NodeRecord same = known != null && known.startedAtMs() == request.process() ? known : null;
    return new NodeRecord(
        new NodeInfo(id, info.host(), info.clientPort(), info.tlsPort(), info.peerPort(), info.adminPort(),
            info.zone(), profile),
        request.storeId(), request.softwareVersion(), registeredAtMs, known != null && known.leaving(),
        known != null && known.draining(),
        request.process(), same == null ? version : same.registeredVersion(),
        same == null ? version : same.leadsAfter());
  }

  static boolean isPort(int port) {
    return port > 0 && port <= 65535;
  }

  private static Decision refuse(String code, String message, String hint) {
    return new Decision.Rejected(Refusal.conflict(code, message, hint));
  }
}
