package io.pika.manager.rest.body;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code GET /tables/NAME}. In a list, a table has neither {@code ranges} nor {@code job}. */
public record TableBody(int id, String name, int slots, String state, boolean blocked, String crossSlot,
    int replicas, String acks, boolean password, String createdAt, long version, String etag, String tenant,
    int database, Map<String, Long> limits, String log, String partition, @Nullable Balancing balancing,
    @Nullable Integer keyRanges, @Nullable String rangeChange, List<Leader> leaders,
    @JsonUnwrapped ClusterBody.Traffic traffic, double crossSlotPerSecond, double crossSlotShare,
    @JsonUnwrapped @Nullable Alone alone, @Nullable Long keys, @Nullable Long bytes,
    @Nullable Serverless serverless, @Nullable Lineage lineage, @Nullable String eviction,
    @JsonUnwrapped @Nullable Details details) {
  public record Balancing(boolean moves, long splitMegabytes, long splitOps) {}

  public record Leader(int node, int slots) {}

  /** Writes that only one replica has. */
  public record Alone(long aloneRecords, long aloneBytes, long aloneMs) {}

  public record Details(List<Range> ranges, @Nullable JobBody job) {}

  public record Range(int from, int to, long epoch, int leader, List<Integer> replicas,
      @Nullable Integer group, @Nullable Long term, @Nullable List<Integer> learners,
      @Nullable List<Integer> inStep) {}

  public record Serverless(String state, long epoch, String error, @Nullable Integer computeNode,
      @Nullable String computeName, int storageNode, int walGroup, String objectPrefix, String suspendAfter,
      long suspendAfterMs, String retention, long retentionMs, boolean descriptorCurrent,
      long retainedWalBytes, long uploadLagBytes, long uploadLagMs, String uploadError,
      String readConsistency, boolean relocating, String layoutWaiting, String layoutError,
      List<Compute> compute, @Nullable Handover handover, @Nullable String url,
      ServerlessBody.@Nullable Tiering tiering, @Nullable String computeClass, @Nullable String promotion,
      @Nullable String runsOn) {}

  public record Compute(int node, String role, boolean ready, @Nullable String name,
      @JsonUnwrapped ServerlessBody.@Nullable Labels labels, @JsonUnwrapped @Nullable Lag lag,
      @JsonUnwrapped @Nullable Slots slots) {}

  public record Slots(int fromSlot, int toSlot, long epoch) {}

  public record Lag(long lagBytes, long lagMs, long reads) {}

  public record Handover(String stage, String reason) {}

  public record Lineage(String kind, String source, @Nullable Integer sourceId,
      @Nullable Boolean sourceDropped, @Nullable String at, @Nullable String expiresAt,
      @Nullable Boolean replaced) {}

  /** A table in a branch tree. Of a dropped table, only the id and the name are known. */
  public record Branch(int id, String name, boolean dropped, @Nullable String state,
      @Nullable String createdAt, @Nullable Integer parentId, @Nullable String at) {}

  /** Empty for a classic table. */
  public String serverlessState() {
    return serverless == null ? "" : serverless.state();
  }

  public List<Range> ranges() {
    return details == null ? List.of() : details.ranges();
  }
}
