package io.pika.manager.rest.body;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import org.jspecify.annotations.Nullable;

/** {@code GET /cluster}. The feature level of a manager that predates feature levels reads as 0. */
public record ClusterBody(String clusterId, String manager, String managerStartedAt, String createdAt,
    String softwareVersion, long topologyVersion, int tables, int tenants, int runningJobs, int featureLevel,
    @Nullable String grafanaUrl, Nodes nodes, long slots, long keys, long operations, long connections,
    @JsonUnwrapped Traffic traffic, boolean standalone, long memoryUsedBytes, long diskUsedBytes,
    long diskFreeBytes) {
  public record Nodes(int alive, int dead, int suspect, long behind) {}

  public record Traffic(double operationsPerSecond, long latencyP50Us, long latencyP99Us) {}

  /** An entry of {@code GET /alerts}. */
  public record Alert(String code, String severity, String text, String hint, String since,
      @Nullable Integer node, @Nullable String table) {
    public boolean isError() { return severity.equals("error"); }
  }
}
