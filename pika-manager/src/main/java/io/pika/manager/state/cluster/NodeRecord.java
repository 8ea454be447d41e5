package io.pika.manager.state.cluster;

import io.pika.core.model.NodeInfo;
import io.pika.core.model.NodeRole;

/**
 * A node that has registered.
 *
 * @param storeId of its directory: no two directories share a node id
 * @param leaving being removed: gets nothing any more
 * @param draining an operator has what it has brought to other nodes: gets nothing any more, until that is taken back
 * @param startedAtMs which process of the node it is; 0: it did not say
 * @param registeredVersion topology version of this process's registration: by what was decided until then it leads no slots
 *     with several replicas, and it knows
 * @param leadsAfter the same, but the process may not know: its lease had run out then. At least registeredVersion
 */
public record NodeRecord(NodeInfo info, String storeId, String softwareVersion, long registeredAtMs,
    boolean leaving, boolean draining, long startedAtMs, long registeredVersion, long leadsAfter) {
  /** With the node id, the store id of a node that a restore knows only from the topology. Its next registration replaces it. */
  public static final String UNKNOWN_STORE = "unknown-";

  public int id() {
    return info.id();
  }

  public String label() {
    return label(info);
  }

  /** A node in messages: "node 6 (gateway-1)", or "node 6" if its name adds nothing. */
  public static String label(NodeInfo node) {
    String name = node.profile().name();
    return "node " + node.id()
        + (name.isEmpty() || name.equals("node-" + node.id()) ? "" : " (" + name + ")");
  }

  /** Whether it keeps what it has, and may get more. */
  public boolean stays() {
    return !leaving && !draining;
  }

  public boolean has(NodeRole role) {
    return info.has(role);
  }

  /** Whether slots of classic tables may be placed on it. */
  public boolean takesSlots() {
    return stays() && has(NodeRole.DATA);
  }

  /** Whether it is a compute node that serves many tenants. */
  public boolean isShared() {
    return info.profile().shared();
  }

  public NodeRecord asShared() {
    return new NodeRecord(
        new NodeInfo(id(), info.host(), info.clientPort(), info.tlsPort(), info.peerPort(), info.adminPort(),
            info.zone(), info.profile().withShared(true)),
        storeId, softwareVersion, registeredAtMs, leaving, draining,
        startedAtMs, registeredVersion, leadsAfter);
  }

  public NodeRecord asLeaving() {
    return new NodeRecord(info, storeId, softwareVersion, registeredAtMs, true, draining, startedAtMs,
        registeredVersion, leadsAfter);
  }

  public NodeRecord withDraining(boolean now) {
    return new NodeRecord(info, storeId, softwareVersion, registeredAtMs, leaving, now, startedAtMs,
        registeredVersion, leadsAfter);
  }

  public NodeRecord deposed(long version) {
    return new NodeRecord(info, storeId, softwareVersion, registeredAtMs, leaving, draining, startedAtMs,
        registeredVersion, version);
  }
}
