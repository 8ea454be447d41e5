package io.pika.cli.startup;

import io.pika.cli.api.ApiException;
import io.pika.cli.api.ManagerApi;
import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Member;
import io.pika.cli.show.Progress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** A member whose directory was deleted registers as a new node, and its former id stays in the cluster until it is removed. */
final class ReplacedNodes {
  private ReplacedNodes() {}

  /** Removes the former ids whose removal loses no data, and returns instructions for the others. */
  static List<String> remove(ManagerApi api, ClusterDir.Description cluster, Progress progress)
      throws ApiException, InterruptedException {
    JsonNode nodes = api.get("/nodes").path("nodes");
    List<String> warnings = new ArrayList<>();
    for (Member.Fixed member : cluster.members()) {
      List<Integer> formerIds = nodes.valueStream().filter(node -> cluster.isNodeOf(member, node))
          .map(node -> node.path("id").asInt()).sorted(Comparator.reverseOrder()).skip(1).toList();
      for (int id : formerIds) {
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
