package io.pika.node.gateway.discovery;

import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import io.pika.proxy.routing.SlotHash;

/**
 * CLUSTER and ROLE. Every node serves every key, so a node describes itself as the only master of a cluster. Clients then never see a
 * redirect, a failover or the address of a compute node.
 *
 * @param host the node's, or the tenant's endpoint, which the client must keep using
 * @param port by which the client reaches the listener that it has used
 */
public record ClusterView(long nodeId, String host, int port, boolean tls) {
  public static final Reply ROLE = Reply.array(Reply.bulk("master"), Reply.ZERO, Reply.EMPTY_ARRAY);
  private static final int SLOTS = 16384;
  private static final Reply LAST_SLOT = Reply.of(SLOTS - 1);
  private static final Reply INFO = Reply.verbatim("txt", """
      cluster_state:ok
      cluster_slots_assigned:16384
      cluster_slots_ok:16384
      cluster_slots_pfail:0
      cluster_slots_fail:0
      cluster_known_nodes:1
      cluster_size:1
      cluster_current_epoch:1
      cluster_my_epoch:1
      cluster_stats_messages_sent:0
      cluster_stats_messages_received:0
      """.replace("\n", "\r\n"));
  private static final Reply HELP = Reply.array("""
      CLUSTER <subcommand> [<arg> ...]. Subcommands are:
      INFO, MYID, NODES, SHARDS, SLOTS
          Describe this node as the master of all hash slots.
      KEYSLOT <key>
          Return the Redis Cluster hash slot of <key>.
      """.lines().map(Reply::simple).toList());

  public Reply answer(Request request) {
    return switch (request.subCommand()) {
      case CLUSTER_INFO -> INFO;
      case CLUSTER_HELP -> HELP;
      case CLUSTER_MYID -> Reply.bulk(id());
      case CLUSTER_KEYSLOT -> Reply.of(SlotHash.slot(request.arg(2), SLOTS));
      case CLUSTER_NODES -> Reply.verbatim("txt",
          id() + " " + host + ":" + port + "@0 myself,master - 0 0 1 connected 0-" + (SLOTS - 1)
              + "\n");
      case CLUSTER_SLOTS -> Reply.array(Reply.array(Reply.ZERO, LAST_SLOT,
          Reply.array(Reply.bulk(host), Reply.of(port), Reply.bulk(id()), Reply.map())));
      case CLUSTER_SHARDS -> Reply.array(Reply.map(Reply.bulk("slots"), Reply.array(Reply.ZERO, LAST_SLOT),
          Reply.bulk("nodes"), Reply.array(shardMember())));
      case null, default -> throw new IllegalStateException(request.subCommand() + " is not served");
    };
  }

  private Reply shardMember() {
    return Reply.map(Reply.bulk("id"), Reply.bulk(id()),
        Reply.bulk(tls ? "tls-port" : "port"), Reply.of(port),
        Reply.bulk("ip"), Reply.bulk(host), Reply.bulk("endpoint"), Reply.bulk(host),
        Reply.bulk("role"), Reply.bulk("master"), Reply.bulk("replication-offset"), Reply.ZERO,
        Reply.bulk("health"), Reply.bulk("online"));
  }

  private String id() {
    return "%040x".formatted(nodeId);
  }
}
