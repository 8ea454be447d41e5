package io.pika.manager.state.rules;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeProfile;
import io.pika.core.model.NodeRole;
import io.pika.core.model.WalGroup;
import io.pika.manager.state.StateView;
import io.pika.manager.state.cluster.NodeRecord;
import io.pika.manager.state.request.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a node's roles forbid. Methods that return a nullable refusal return null to allow the step. */
final class RoleRules {
  private RoleRules() {}

  static @Nullable Refusal ofProfile(NodeInfo info) {
    NodeProfile profile = info.profile();
    if (info.has(NodeRole.COMPUTE) && profile.roles().size() > 1) {
      return Refusal.invalid("invalid_node", "the compute role cannot be combined with other roles", "");
    }
    if (!NodeProfile.isLabel(profile.revision()) || !NodeProfile.isLabel(profile.host())) {
      return Refusal.invalid("invalid_node", "the revision or host label is not valid",
          NodeProfile.LABEL_RULE);
    }
    boolean needsServicePort = info.has(NodeRole.WAL) || info.has(NodeRole.STORAGE);
    if ((needsServicePort && !Registration.isPort(profile.servicePort()))
        || (info.has(NodeRole.WAL) && !Registration.isPort(profile.raftPort()))) {
      return Refusal.invalid("invalid_node",
          "the wal and storage roles need a service port, and wal a raft port", "");
    }
    return profile.name().length() > Registration.MAX_TEXT
        ? Refusal.invalid("invalid_node", "a node name has at most " + Registration.MAX_TEXT + " characters",
            "")
        : null;
  }

  /** A known node registers again, possibly with other roles. */
  static @Nullable Refusal ofChange(StateView state, NodeRecord before, NodeRecord after) {
    int id = before.id();
    if ((before.has(NodeRole.COMPUTE) || after.has(NodeRole.COMPUTE)) && !before.equals(after)) {
      return Refusal.conflict("role_in_use",
          "node " + id + " cannot be reused: every compute process is a new node",
          "start it with an empty directory");
    }
    if (!after.has(NodeRole.DATA) && state.slotsLed(id) + state.replicasHeld(id) > 0) {
      return Refusal.conflict("role_in_use", "node " + id + " holds slots and cannot drop the data role",
          "start it with that role and drain it first");
    }
    for (WalGroup group : state.config().walGroups()) {
      if (before.has(NodeRole.WAL) && !after.has(NodeRole.WAL) && group.members().contains(id)
          && (group.members().size() == 1 || !group.members().stream().map(state::node)
              .allMatch(member -> member != null && member.has(NodeRole.WAL)))) {
        return Refusal.conflict("role_in_use",
            "node " + id + " cannot drop the wal role: WAL group " + group.id() + " would lose its quorum",
            "start it with that role, and add other wal nodes first");
      }
    }
    return null;
  }

  /** A node is to be drained or replaced, so others have to take over its work. */
  static @Nullable Refusal ofDrain(StateView state, NodeRecord node) {
    for (WalGroup group : state.config().walGroups()) {
      if (group.members().contains(node.id()) && !hasSpare(state, NodeRole.WAL, group.members())) {
        return Refusal.conflict("too_few_nodes",
            "no node can replace node " + node.id() + " in WAL group " + group.id(),
            "start another node with the wal role first");
      }
    }
    return state.serverless().countOfStorage(node.id()) > 0
        && !hasSpare(state, NodeRole.STORAGE, List.of(node.id()))
            ? Refusal.conflict("too_few_nodes", "node " + node.id() + " is the last storage server",
                "start another node with the storage role first")
            : null;
  }

  static Refusal managedByPool(NodeRecord node) {
    return Refusal.conflict("compute_node", "node " + node.id() + " is a compute node, which holds no data",
        "drain it or stop its process; it is removed from the cluster automatically");
  }

  static boolean hasSpare(StateView state, NodeRole role, List<Integer> except) {
    return state.nodes().stream()
        .anyMatch(node -> node.stays() && node.has(role) && !except.contains(node.id()));
  }
}
