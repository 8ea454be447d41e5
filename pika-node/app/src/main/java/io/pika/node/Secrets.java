package io.pika.node;

import io.pika.core.grpc.ComputeKeys;
import io.pika.core.grpc.ComputeTicket;
import io.pika.core.grpc.SecretCheck;
import io.pika.core.model.NodeRole;
import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.core.text.SecretText;
import io.pika.node.gateway.region.RelayCredentials;
import io.pika.node.settings.NodeSettings;
import io.pika.node.settings.RoleList;
import io.pika.proxy.peer.ClusterSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What is read from secret files.
 *
 * @param cluster the cluster secret, or the ticket of a compute node; empty: none, which is for loopback only
 * @param admin null: none
 */
record Secrets(String cluster, @Nullable String admin) {
  static Secrets read(Settings settings) throws StartException {
    String cluster = isCompute(settings)
        ? readTicket(settings)
        : read(settings, NodeSettings.CLUSTER_SECRET_FILE);
    if (cluster != null && cluster.length() < ClusterSecret.MIN_BYTES) {
      throw new StartException(ExitCode.USAGE, "the cluster secret in " + settings.get(
          NodeSettings.CLUSTER_SECRET_FILE) + " has " + cluster.length() + " characters; it needs at least "
          + ClusterSecret.MIN_BYTES);
    }
    try {
      RelayCredentials.read(settings);
    } catch (IOException unusable) {
      throw new StartException(ExitCode.USAGE,
          "cannot use region-secret-file or region-ca-file: " + unusable.getMessage());
    }
    return new Secrets(cluster == null ? "" : cluster, read(settings, NodeSettings.ADMIN_TOKEN_FILE));
  }

  /** The setting that authenticates a node with these roles. */
  static Setting<Path> source(Settings settings) {
    return isCompute(settings) ? NodeSettings.COMPUTE_TICKET_FILE : NodeSettings.CLUSTER_SECRET_FILE;
  }

  private static boolean isCompute(Settings settings) {
    return RoleList.parse(settings.get(NodeSettings.ROLES)).contains(NodeRole.COMPUTE);
  }

  private static @Nullable String readTicket(Settings settings) throws StartException {
    if (Listeners.isGiven(settings, NodeSettings.CLUSTER_SECRET_FILE)) {
      throw new StartException(ExitCode.USAGE,
          "a compute node must not have cluster-secret-file; set compute-ticket-file instead (docs/deployment.md)");
    }
    String ticket = read(settings, NodeSettings.COMPUTE_TICKET_FILE);
    if (ticket != null && !ticket.startsWith(ComputeTicket.PREFIX)) {
      throw new StartException(ExitCode.USAGE,
          "compute-ticket-file must hold the output of pika compute-ticket");
    }
    return ticket;
  }

  private static @Nullable String read(Settings settings, Setting<Path> setting) throws StartException {
    if (!Listeners.isGiven(settings, setting)) {
      return null;
    }
    Path file = settings.get(setting);
    try {
      String text = SecretText.read(file);
      if (text.isEmpty() || !text.chars().allMatch(letter -> letter > ' ' && letter < 127)) {
        throw new StartException(ExitCode.USAGE,
            setting.name() + ": " + file + " must hold one word of printable ASCII");
      }
      return text;
    } catch (IOException unreadable) {
      throw new StartException(ExitCode.USAGE, setting.name() + ": cannot read " + file + " ("
          + unreadable.getMessage() + ")");
    }
  }

  /** Without a secret, nodes on one machine still tell clusters apart. */
  ClusterSecret forPeers(String clusterId) {
    return new ClusterSecret(betweenNodes(clusterId).getBytes(StandardCharsets.UTF_8),
        new ComputeKeys(cluster, clusterId));
  }

  String betweenNodes(String clusterId) {
    return SecretCheck.ofNodes(cluster, clusterId);
  }

  @Override
  public String toString() {
    return "Secrets";
  }
}
