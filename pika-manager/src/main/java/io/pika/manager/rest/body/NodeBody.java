package io.pika.manager.rest.body;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /nodes/ID}. A manager that predates roles reports none. */
public record NodeBody(int id, String host, int clientPort, int tlsPort, int peerPort, int adminPort,
    String zone, String state, boolean leaving, boolean draining, String softwareVersion, String storeId,
    String registeredAt, long slots, long silentMs, long appliedVersion, String name, int servicePort,
    int raftPort, int featureLevel, List<String> roles, @Nullable String table,
    @JsonUnwrapped @Nullable Report report) {
  /** From the last heartbeat. */
  public record Report(String startedAt, long keys, long operations, long connections, long memoryUsedBytes,
      long diskUsedBytes, long diskFreeBytes, String trouble, @JsonUnwrapped ClusterBody.Traffic traffic) {}

  public boolean isAlive() { return state.equals("alive"); }

  public boolean isCompute() { return roles.contains("compute"); }

  public String label() {
    return label(name, id);
  }

  /** What every message calls a node: its {@code name} setting, or {@code node 6} if it has none. */
  public static String label(@Nullable String name, int id) {
    return name == null || name.isEmpty() ? "node " + id : name;
  }
}
