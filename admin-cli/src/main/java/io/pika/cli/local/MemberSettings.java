package io.pika.cli.local;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The settings that a local cluster decides for its processes. They override the processes' settings files. */
final class MemberSettings {
  private MemberSettings() {}

  /** The settings file and the overrides, as command line arguments. */
  static List<String> arguments(Member member, ClusterDir dir, ClusterDir.Description cluster) {
    List<String> arguments = new ArrayList<>(List.of("--config", dir.settings(member).toString()));
    of(member, dir, cluster).forEach((name, value) -> arguments.addAll(List.of("--set", name + "=" + value)));
    return arguments;
  }

  static SortedMap<String, Object> of(Member member, ClusterDir dir, ClusterDir.Description cluster) {
    SortedMap<String, Object> settings = new TreeMap<>();
    if (member instanceof Member.Standalone) {
      settings.putAll(Map.of("dir", dir.root(), "port", cluster.basePort()));
      settings.putAll(Objects.requireNonNull(cluster.serverless()).optionsOf(member));
      if (cluster.store().usesS3()) {
        settings.put("s3-endpoint", cluster.store().s3Endpoint());
      }
      return settings;
    }
    if (!(member instanceof Member.Compute)) {
      settings.put("cluster-secret-file", dir.secret());
    }
    Ports ports = cluster.ports();
    String manager = cluster.managers().stream().map(each -> "127.0.0.1:" + ports.rpc(each))
        .collect(Collectors.joining(","));
    settings.putAll(switch (member) {
      case Member.Manager self ->
        Map.of("dir", dir.data(member), "port", ports.main(self), "rpc-port", ports.rpc(self),
            "default-table", "yes", "min-nodes", nodesToWaitFor(dir, cluster));
      case Member.Numbered node ->
        Map.of("name", node.name(), "dir", dir.data(node), "port", ports.client(node.number()),
            "peer-port", ports.peer(node.number()), "admin-port", ports.admin(node.number()), "manager",
            manager);
      case Member.Compute _,Member.Standalone _ -> Map.of("manager", manager);
    });
    if (member instanceof Member.Node || member instanceof Member.StorageNode) {
      settings.putAll(
          Map.of("object-store", cluster.store().location(dir),
              "s3-endpoint", cluster.store().s3Endpoint()));
    }
    if (member instanceof Member.Manager && dir.masterKey().exists()) {
      settings.put("master-key-file", dir.masterKey().path());
    }
    EtcdSetup etcd = cluster.etcd();
    if (etcd != null && member instanceof Member.Manager) {
      settings.putAll(etcd.settings());
    }
    ServerlessSetup setup = cluster.serverless();
    if (setup != null) {
      settings.putAll(serverless(member, dir, ports, setup));
      settings.putAll(setup.optionsOf(member));
    }
    return settings;
  }

  private static Map<String, ?> serverless(Member member, ClusterDir dir, Ports ports,
      ServerlessSetup setup) {
    return switch (member) {
      case Member.Manager _ -> Map.of("provisioner", "local", "provisioner-dir", dir.root(),
          "provisioner-command-file", dir.computeCommand(), "pool-size", setup.pool());
      case Member.StorageNode(int number) ->
        Map.of("roles", "data,wal,storage", "service-port", ports.service(number), "raft-port",
            ports.raft(number));
      case Member.Gateway() -> Map.of("roles", "gateway", "http-port", ports.httpApi());
      case Member.Node _,Member.Compute _,Member.Standalone _ -> Map.of();
    };
  }

  /** The first tables of a new cluster are spread over all of its nodes; later nobody waits for a dead one. */
  private static int nodesToWaitFor(ClusterDir dir, ClusterDir.Description cluster) {
    return Files.exists(dir.data(new Member.Manager())) ? 1 : cluster.nodes();
  }
}
