package io.pika.node;

import io.netty.handler.ssl.SslContext;
import io.pika.core.settings.Settings;
import io.pika.core.tls.ClusterTls;
import io.pika.core.tls.ServerIdentity;
import io.pika.node.control.ManagerClient;
import io.pika.node.server.connection.ClientTls;
import io.pika.node.settings.NodeSettings;
import io.pika.proxy.peer.PeerTls;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What this node shows to others, and whom it believes.
 *
 * @param clients null: no port with TLS
 * @param peers null: nodes talk to each other without TLS
 * @param manager for calls to it; null: without TLS
 * @param cluster for the WAL and storage services; null: without TLS
 * @param shown certificates that end some day
 */
record Certificates(@Nullable ClientTls clients, @Nullable PeerTls peers, @Nullable SslContext manager,
    @Nullable ClusterTls cluster, List<ServerIdentity> shown) {
  static Certificates read(Settings settings, boolean forClients) throws StartException {
    ServerIdentity own = forClients ? own(settings) : null;
    ClusterTls cluster = cluster(settings);
    return new Certificates(own == null ? null : clients(own), cluster == null ? null : new PeerTls(cluster),
        manager(settings, cluster), cluster,
        Stream.of(own, cluster == null ? null : cluster.identity()).filter(Objects::nonNull).toList());
  }

  private static ServerIdentity own(Settings settings) throws StartException {
    try {
      return ServerIdentity.of(settings.get(NodeSettings.TLS_CERT_FILE),
          settings.get(NodeSettings.TLS_KEY_FILE),
          System::nanoTime);
    } catch (IOException unusable) {
      throw unusable("tls-port or https-port needs tls-cert-file and tls-key-file", unusable);
    }
  }

  private static ClientTls clients(ServerIdentity own) throws StartException {
    try {
      return new ClientTls(own);
    } catch (IOException unusable) {
      throw unusable("tls-port", unusable);
    }
  }

  private static @Nullable ClusterTls cluster(Settings settings) throws StartException {
    try {
      return ClusterTls.of(settings.get(NodeSettings.CLUSTER_CERT_FILE),
          settings.get(NodeSettings.CLUSTER_KEY_FILE),
          settings.get(NodeSettings.CLUSTER_CA_FILE), System::nanoTime);
    } catch (IOException unusable) {
      throw unusable("cluster-cert-file, cluster-key-file and cluster-ca-file", unusable);
    }
  }

  private static @Nullable SslContext manager(Settings settings, @Nullable ClusterTls cluster)
      throws StartException {
    boolean named = Listeners.isGiven(settings, NodeSettings.MANAGER_CA_FILE);
    try {
      if (cluster != null) {
        return cluster.rpcClient(named ? settings.get(NodeSettings.MANAGER_CA_FILE) : null);
      }
      return named ? ManagerClient.trusting(settings.get(NodeSettings.MANAGER_CA_FILE)) : null;
    } catch (IOException unusable) {
      throw unusable("manager-ca-file", unusable);
    }
  }

  private static StartException unusable(String settings, IOException why) {
    return new StartException(ExitCode.USAGE, settings + ": " + why.getMessage());
  }

  /** One sentence for each certificate that ends soon. */
  List<String> troubles(Instant now) {
    return shown.stream().map(identity -> identity.trouble(now)).filter(Objects::nonNull).toList();
  }
}
