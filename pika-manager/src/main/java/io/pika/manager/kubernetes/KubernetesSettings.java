package io.pika.manager.kubernetes;

import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The settings of {@code provisioner: kubernetes}. Every manager loads this class, so it must not refer to the Kubernetes client. */
public final class KubernetesSettings {
  private static final String LABEL = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?";

  public static final Setting<String> URL = Setting.string("kubernetes-url", "",
      "URL of the Kubernetes API server; required for the kubernetes provisioner. No kubeconfig or environment variable is read.")
      .check(url -> url.matches("(https://[-\\w.:\\[\\]]+(/[-\\w./]*)?)?"),
          "empty or like https://host:port")
      .since("0.2");
  public static final Setting<Path> TOKEN_FILE = Setting.path("kubernetes-token-file", "",
      "File with the service account token for the API server. It is read for every request.").since("0.2");
  public static final Setting<Path> CA_FILE = Setting.path("kubernetes-ca-file", "",
      "PEM CA certificates for verifying the API server.").since("0.2");
  public static final Setting<String> NAMESPACE = Setting.string("kubernetes-namespace", "default",
      "Namespace of the cluster's pods and of its Tenant and Table resources.")
      .check(name -> name.matches(LABEL), "a DNS label").since("0.2");
  public static final Setting<String> RELEASE = Setting.string("kubernetes-release", "pika",
      "Name of the Helm release. The manager uses the PodTemplate NAME-compute and the Deployment NAME-gateway.")
      .check(name -> name.matches(LABEL) && name.length() <= 36, "a DNS label of at most 36 characters")
      .since("0.2");
  public static final Setting<Integer> MIN_GATEWAYS = Setting.integer("min-gateways", 2,
      "Minimum number of gateway pods.").between("1", "1000").since("0.2");
  public static final Setting<Integer> MAX_GATEWAYS = Setting.integer("max-gateways", 8,
      "Maximum number of gateway pods. 0 leaves their number to you or to another autoscaler.")
      .between("0", "1000").since("0.2");
  public static final Setting<Integer> GATEWAY_CONNECTIONS = Setting
      .integer("gateway-target-connections", 5000,
          "Average client connections per gateway pod above which pods are added.")
      .between("1", "1000000").since("0.2");
  public static final Setting<Integer> GATEWAY_COMMANDS = Setting.integer("gateway-target-commands", 50_000,
      "Average commands per second per gateway pod above which pods are added.").between("1", "100000000")
      .since("0.2");
  public static final Setting<Duration> SCALE_DOWN_DELAY = Setting.duration("gateway-scale-down-delay", "10m",
      "How long the load must stay low before one gateway pod is removed. Its clients have to reconnect.")
      .between("1s", "365d").since("0.2");

  private KubernetesSettings() {}

  /** Throws IllegalArgumentException, with a message for the operator, unless the provisioner can run with these settings. */
  static void check(Settings settings, String clusterSecret) {
    if (settings.get(URL).isEmpty() || clusterSecret.isEmpty()) {
      throw new IllegalArgumentException(
          "provisioner kubernetes needs kubernetes-url and cluster-secret-file");
    }
    for (Setting<Path> file : List.of(TOKEN_FILE, CA_FILE)) {
      if (!Files.isRegularFile(settings.get(file))) {
        throw new IllegalArgumentException(
            "provisioner kubernetes needs " + file.name() + ", and \"" + settings.get(file)
                + "\" is not a file");
      }
    }
    if (settings.get(MAX_GATEWAYS) != 0 && settings.get(MAX_GATEWAYS) < settings.get(MIN_GATEWAYS)) {
      throw new IllegalArgumentException("max-gateways must be 0 or at least min-gateways");
    }
  }
}
