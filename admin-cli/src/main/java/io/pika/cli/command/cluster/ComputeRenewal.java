package io.pika.cli.command.cluster;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.show.Progress;
import io.pika.manager.rest.body.NodeBody;
import io.pika.manager.rest.body.ServerlessBody;
import io.pika.manager.rest.body.ServerlessBody.Member;
import io.pika.manager.rest.body.ServerlessBody.Pool;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The compute nodes' part of a rolling restart. A compute process never returns as the same node, so each is retired and replaced. */
final class ComputeRenewal {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final ManagerApi api;
  private final Progress progress;
  private final Duration timeout;

  ComputeRenewal(ManagerApi api, Progress progress, Duration timeout) {
    this.api = api;
    this.progress = progress;
    this.timeout = timeout;
  }

  /** Idle nodes go first, so that a suspended table wakes on a new process. */
  void renewAll() throws ApiException, InterruptedException {
    List<Integer> ids = api.nodes().stream().filter(NodeBody::isCompute)
        .sorted(Comparator.comparing(node -> node.table() != null)).map(NodeBody::id).toList();
    for (int id : ids) {
      renew(id);
    }
  }

  private void renew(int id) throws ApiException, InterruptedException {
    Pool before = pool();
    Optional<Member> node = find(before, id);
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
      Optional<Member> changed = find(pool(), id);
      if (changed.isPresent()) {
        retire(changed.get());
      }
    }
    String name = NodeBody.label(node.get().name(), id);
    long deadline = System.nanoTime() + timeout.toNanos();
    for (Pool now = pool(); find(now, id).isPresent() || !isRefilled(before, now); now = pool()) {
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

  private void retire(Member node) throws ApiException, InterruptedException {
    // A tenant's other tables would keep the node. Its removal suspends them all, and sends new wakes elsewhere.
    if (node.table() != null && !node.table().contains("/")) {
      api.post("/tables/" + ManagerApi.part(node.table()) + "/suspend", Map.of());
    } else {
      api.order("DELETE", "/nodes/" + node.id(), null);
    }
  }

  private static boolean isRefilled(Pool before, Pool now) {
    return now.idle() >= now.target() || now.idle() + now.assigned() >= before.idle() + before.assigned();
  }

  private Pool pool() throws ApiException, InterruptedException {
    return api.get("/serverless", ServerlessBody.class).pool();
  }

  private static Optional<Member> find(Pool pool, int id) {
    return pool.nodes().stream().filter(node -> node.id() == id).findFirst();
  }
}
