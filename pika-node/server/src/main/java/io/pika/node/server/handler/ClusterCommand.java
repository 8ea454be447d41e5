package io.pika.node.server.handler;

import io.pika.core.model.NodeInfo;
import io.pika.core.topology.Topology;
import io.pika.node.gateway.discovery.ClusterView;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.net.InetSocketAddress;
import java.util.Objects;

/** CLUSTER: describes this node at the address that the client has used. */
public record ClusterCommand(int self, Topology topology) {
  public void run(ClientConnection connection, Request request, PendingReply reply) {
    NodeInfo node = topology.node(self);
    int port = ((InetSocketAddress) connection.channel().localAddress()).getPort();
    reply.complete(node == null
        ? Reply.error("CLUSTERDOWN this node is not in the cluster")
        : new ClusterView(node, Objects.requireNonNullElse(connection.session().serverName(), node.host()),
            port).answer(request));
  }
}
