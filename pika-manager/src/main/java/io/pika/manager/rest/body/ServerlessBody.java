package io.pika.manager.rest.body;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code GET /serverless}. */
public record ServerlessBody(Phases tables, Pool pool, @Nullable Tiering tiering, List<WalGroup> walGroups,
    List<Storage> storage, List<Gateway> gateways, @Nullable String objectStoreId) {
  public record Phases(int suspended, int waking, int active, int suspending) {}

  public record Pool(int target, int max, String error, long idle, long starting, long assigned, long silent,
      List<Member> nodes) {}

  public record Member(int id, String name, String state, @JsonUnwrapped @Nullable Labels labels,
      @Nullable String table, @Nullable String tenant, @Nullable List<String> tables,
      @JsonUnwrapped @Nullable Shared shared) {}

  /** Only of a shared node. */
  public record Shared(@Nullable Integer tenants, @Nullable Integer maxTenants,
      @Nullable Double utilization) {}

  public record Labels(String host, String revision, boolean draining, @Nullable String computeClass) {}

  /** The figures of one table have no capacities, transfers or requests by operation, and only they have {@code dataBytes}. */
  public record Tiering(long cacheHits, long cacheMisses, @Nullable Double cacheHitRate, long hotBytes,
      @Nullable Long cacheCapacityBytes, long coldBytes, long historyBytes, @Nullable Long uploadedBytes,
      @Nullable Long downloadedBytes, long requestCount, @Nullable Requests requests, long liveBytes,
      long garbageBytes, @Nullable Long dataBytes, @Nullable Long indexCacheBytes,
      @Nullable Long storeFreeBytes) {}

  public record Requests(long get, long put, long list, long delete) {}

  public record WalGroup(int id, String state, @Nullable Integer leader, List<Integer> members,
      List<Integer> voters, long retainedBytes, int tables, String error) {}

  public record Storage(int id, String name, String state, String objectStore, String error, int tables,
      long uploadLagBytes, long uploadLagMs, Tiering tiering) {}

  public record Gateway(int id, String host, int clientPort, int tlsPort, String state, String name,
      @Nullable Long connections) {}
}
