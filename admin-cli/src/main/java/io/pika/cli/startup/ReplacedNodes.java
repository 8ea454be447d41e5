package io.pika.cli.startup;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Member;
import io.pika.cli.show.Progress;
import io.pika.manager.rest.body.NodeBody;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A member whose directory was deleted registers as a new node, and its former id stays in the cluster until it is removed. */
final class ReplacedNodes {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private ReplacedNodes() {}

  /** Until its lease has expired, a former id counts as alive and cannot be removed. */
  static void awaitExpiry(ManagerApi api, ClusterDir.Description cluster, Progress progress, Duration timeout)
      throws ApiException, InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    for (Member.Fixed member : cluster.members()) {
      while (predecessors(api.nodes(), cluster, member).anyMatch(NodeBody::isAlive)
          && System.nanoTime() - deadline < 0) {
        progress.waiting("waiting for the lease of the previous " + member.name() + " to expire");
        Thread.sleep(POLL_INTERVAL);
      }
    }
  }

  private static Stream<NodeBody> predecessors(List<NodeBody> nodes, ClusterDir.Description cluster,
      Member member) {
    return nodes.stream().filter(node -> cluster.isNodeOf(member, node))
        .sorted(Comparator.comparingInt(NodeBody::id).reversed()).skip(1);
  }

  /** Removes the former ids whose removal loses no data, and returns instructions for the others. */
  static List<String> remove(ManagerApi api, ClusterDir.Description cluster, Progress progress)
      throws ApiException, InterruptedException {
    List<NodeBody> nodes = api.nodes();
    List<String> warnings = new ArrayList<>();
    for (Member.Fixed member : cluster.members()) {
      for (int id : predecessors(nodes, cluster, member).map(NodeBody::id).toList()) {
        try {
          api.order("DELETE", "/nodes/" + id + "?wait=10", null);
          progress.done(member.name() + " lost its directory and has replaced node " + id);
        } catch (ApiException refused) {
          if (refused.kind() != ApiException.Kind.REFUSED) {
            throw refused;
          }
          warnings
              .add(member.name() + " lost its directory and is a new node. Its predecessor was not removed: "
                  + refused.getMessage()
                  + "\n  To give up the classic slots that only it had: ./pika node remove " + id
                  + " --accept-loss");
        }
      }
    }
    return warnings;
  }
}
