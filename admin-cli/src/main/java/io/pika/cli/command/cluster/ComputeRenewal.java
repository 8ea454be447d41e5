package io.pika.cli.command.cluster;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.show.Cells;
import io.pika.cli.show.Progress;
import io.pika.core.model.NodeRole;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** The compute nodes' part of a rolling restart. A compute process never returns as the same node, so each is retired and replaced. */
public final class ComputeRenewal {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final ManagerApi api;
  private final Progress progress;
  private final Duration timeout;

  ComputeRenewal(ManagerApi api, Progress progress, Duration timeout) {
    this.api = api;
    this.progress = progress;
    this.timeout = timeout;
  }

  public static boolean isCompute(JsonNode node) {
    return node.path("roles").valueStream().anyMatch(role -> role.asString().equals(NodeRole.COMPUTE.word()));
  }

  /** Idle nodes go first, so that a suspended table wakes on a new process. */
  void renewAll() throws ApiException, InterruptedException {
    List<Integer> ids = api.get("/nodes").path("nodes").valueStream().filter(ComputeRenewal::isCompute)
        .sorted(Comparator.comparing(node -> node.has("table"))).map(node -> node.path("id").asInt())
        .toList();
    for (int id : ids) {
      renew(id);
    }
  }

  private void renew(int id) throws ApiException, InterruptedException {
    JsonNode before = pool();
    Optional<JsonNode> node = find(before, id);
    if (node.isEmpty()) {
      return;
    }
    try {
      retire(node.get());
    } catch (ApiException refused) {
      if (refused.kind() != ApiException.Kind.REFUSED) {
        throw refused;
      }
      // The node may have been assigned or released since the pool was read.
      Optional<JsonNode> changed = find(pool(), id);
      if (changed.isPresent()) {
        retire(changed.get());
      }
    }
    String name = Cells.nodeName(node.get());
    long deadline = System.nanoTime() + timeout.toNanos();
    for (JsonNode now = pool(); find(now, id).isPresent() || !isRefilled(before, now); now = pool()) {
      if (System.nanoTime() - deadline > 0) {
        throw new ApiException(ApiException.Kind.FAILED,
            name + " was not replaced within " + timeout.toSeconds()
                + " s; see ./pika serverless");
      }
      progress.waiting("waiting for the replacement of " + name);
      Thread.sleep(POLL_INTERVAL);
    }
    progress.done(name + " was replaced");
  }

  private void retire(JsonNode node) throws ApiException, InterruptedException {
    // A tenant's other tables would keep the node. Its removal suspends them all, and sends new wakes elsewhere.
    if (node.has("table") && !node.path("table").asString().contains("/")) {
      api.post("/tables/" + ManagerApi.part(node.path("table").asString()) + "/suspend", Map.of());
    } else {
      api.order("DELETE", "/nodes/" + node.path("id").asInt(), null);
    }
  }

  private static boolean isRefilled(JsonNode before, JsonNode now) {
    return now.path("idle").asInt() >= now.path("target").asInt() || usable(now) >= usable(before);
  }

  private static int usable(JsonNode pool) {
    return pool.path("idle").asInt() + pool.path("assigned").asInt();
  }

  private JsonNode pool() throws ApiException, InterruptedException {
    return api.get("/serverless").path("pool");
  }

  private static Optional<JsonNode> find(JsonNode pool, int id) {
    return pool.path("nodes").valueStream().filter(node -> node.path("id").asInt() == id).findFirst();
  }
}
