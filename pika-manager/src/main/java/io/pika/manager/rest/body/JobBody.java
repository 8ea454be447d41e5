package io.pika.manager.rest.body;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code GET /jobs/ID}. Exactly one of {@code table}, {@code node} and {@code tables} is present. */
public record JobBody(long id, String kind, String status, @Nullable String table, @Nullable Integer tableId,
    @Nullable String node, @Nullable Integer nodeId, @Nullable String tables, String by, String createdAt,
    @Nullable String finishedAt, String error, String waiting, List<Step> steps, String progress,
    @Nullable List<String> controls, @Nullable Map<String, String> result, @Nullable Work work,
    @Nullable Work slots, @Nullable Long etaSeconds, @Nullable String priority,
    @Nullable List<HeldBack> heldBack) {
  /** The reason is {@code clients}, with the CPU share and the loop delay, or {@code rate-limit}, with the limit. */
  public record HeldBack(int nodeId, String work, String reason, long seconds, int cpuPercent,
      long loopDelayMicros, long bytesPerSecond) {}

  public record Step(String name, String text, String status, @Nullable String startedAt,
      @Nullable String finishedAt) {}

  public record Work(long done, long total, @Nullable String unit) {}

  public boolean isOver() { return !List.of("running", "paused", "cancelling").contains(status); }

  public String resultOr(String name, String otherwise) {
    return result == null ? otherwise : result.getOrDefault(name, otherwise);
  }
}
