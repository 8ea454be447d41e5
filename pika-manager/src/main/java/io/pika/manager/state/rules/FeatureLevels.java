package io.pika.manager.state.rules;

import io.pika.core.model.CrossSlot;
import io.pika.core.model.FeatureLevel;
import io.pika.core.model.NodeProfile;
import io.pika.manager.state.Change;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Decision;
import io.pika.manager.state.request.Refusal;
import io.pika.manager.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps every process of the cluster at or above its {@link FeatureLevel}. */
public final class FeatureLevels {
  private FeatureLevels() {}

  public static Refusal notFinalized(String feature) {
    return Refusal.conflict("upgrade_not_finalized",
        feature + " need feature level " + FeatureLevel.SERVERLESS + "; this cluster is at level "
            + FeatureLevel.CLASSIC,
        "upgrade every manager and node, then run ./pika upgrade finalize");
  }

  static @Nullable Refusal refusal(StateView state, CrossSlot mode) {
    return mode == CrossSlot.ATOMIC && state.config().featureLevel() < FeatureLevel.SERVERLESS
        ? notFinalized("cross-slot transactions")
        : null;
  }

  static @Nullable Refusal refusal(StateView state, Request.RegisterNode node) {
    int level = state.config().featureLevel();
    if (node.maxLevel() < level) {
      return Refusal.conflict("node_too_old",
          "this node is too old: it supports feature level " + node.maxLevel()
              + ", and the cluster is at level " + level,
          "start it with the version that the manager runs");
    }
    if (node.minLevel() > level) {
      return Refusal.conflict("node_too_new", "this node needs feature level " + node.minLevel()
          + ", and the cluster is at level " + level,
          "upgrade the managers first, and run ./pika upgrade finalize");
    }
    return level < FeatureLevel.SERVERLESS
        && !node.info().profile().roles().equals(NodeProfile.CLASSIC.roles())
            ? notFinalized("roles other than data")
            : null;
  }

  /** Levels are matched by process, so a node that was downgraded since it reported does not pass. */
  static Decision finalizeUpgrade(StateView state, Request.FinalizeUpgrade request) {
    if (state.config().featureLevel() == FeatureLevel.MAX) {
      return new Decision.Accepted(List.of(), FeatureLevel.MAX);
    }
    List<String> obstacles = new ArrayList<>();
    for (NodeRecord node : state.nodes()) {
      Integer level = request.nodeLevels().get(new Request.Voter(node.id(), node.startedAtMs()));
      if (level == null || level < FeatureLevel.MAX) {
        obstacles.add(node.label() + " at " + node.info().host() + ":" + node.info().clientPort() + " "
            + (level == null ? "has not reported its level" : "supports only level " + level));
      }
    }
    request.oldManagers().forEach(name -> obstacles.add("the manager at " + name + " is too old"));
    if (!obstacles.isEmpty()) {
      return new Decision.Rejected(Refusal.conflict("upgrade_incomplete",
          "cannot finalize feature level " + FeatureLevel.MAX + ": " + String.join("; ", obstacles),
          "restart these processes with the new version, or remove nodes that are permanently lost"));
    }
    return new Decision.Accepted(
        List.of(new Change.ConfigPut(state.config().withFeatureLevel(FeatureLevel.MAX))), FeatureLevel.MAX);
  }
}
