package io.pika.node.server.handler;

import io.pika.core.model.FeatureLevel;
import io.pika.core.topology.Topology;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.stats.InfoSection;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Clients detect JSON, Bloom filters and search by the names and versions of Redis's modules. */
public record BuiltInModules(Topology topology) {
  private static final List<Map.Entry<String, Integer>> VERSIONS = List.of(Map.entry("ReJSON", 20_800),
      Map.entry("bf", 20_800),
      Map.entry("search", 21_000));

  private static List<Map.Entry<String, Integer>> served(int featureLevel) {
    return featureLevel >= FeatureLevel.SAFEGUARDS ? VERSIONS : List.of();
  }

  private List<Map.Entry<String, Integer>> served() {
    return served(topology.config().featureLevel());
  }

  /** As MODULE LIST and HELLO show them. */
  static Reply reply(int featureLevel) {
    return Reply.array(served(featureLevel).stream()
        .map(each -> Reply.map(Reply.bulk("name"), Reply.bulk(each.getKey()), Reply.bulk("ver"),
            Reply.of(each.getValue())))
        .toList());
  }

  /** MODULE LIST. */
  public void list(ClientConnection connection, Request request, PendingReply reply) {
    reply.complete(reply(topology.config().featureLevel()));
  }

  void info(int table, InfoSection lines) {
    if (!served().isEmpty()) {
      // The only section that repeats a name.
      lines.put("module", served().stream().map(each -> "name=" + each.getKey() + ",ver=" + each.getValue())
          .collect(Collectors.joining("\r\nmodule:")));
    }
  }
}
