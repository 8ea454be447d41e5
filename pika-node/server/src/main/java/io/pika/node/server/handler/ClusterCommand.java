package io.pika.node.server.handler;

import io.pika.core.model.NodeInfo;
import io.pika.core.settings.Settings;
import io.pika.core.topology.Topology;
import io.pika.node.gateway.discovery.ClusterView;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.net.InetSocketAddress;
import java.util.Objects;

/** CLUSTER: describes this node at the address that the client has used, or at the one that the operator has announced. */
public record ClusterCommand(int self, Topology topology, Settings settings) {
  public void run(ClientConnection connection, Request request, PendingReply reply) {
    NodeInfo node = topology.node(self);
    if (node == null) {
      reply.complete(Reply.error("CLUSTERDOWN this node is not in the cluster"));
      return;
    }
    int port = connection.channel().localAddress() instanceof InetSocketAddress local
        ? local.getPort()
        : node.clientPort();
    boolean tls = port == node.tlsPort();
    String host = settings.get(NodeSettings.ANNOUNCE_HOST);
    int announcedPort = settings.get(tls ? NodeSettings.ANNOUNCE_TLS_PORT : NodeSettings.ANNOUNCE_PORT);
    // The gateways behind one address must look like one node.
    long id = host.isEmpty() ? self : Integer.toUnsignedLong((host + ":" + announcedPort).hashCode());
    reply.complete(new ClusterView(id,
        Objects.requireNonNullElse(connection.session().serverName(), host.isEmpty() ? node.host() : host),
        announcedPort == 0 ? port : announcedPort, tls).answer(request));
  }
}
