package io.pika.manager;

import io.pika.core.net.AllowedHosts;
import io.pika.core.settings.Settings;
import io.pika.core.text.SecretText;
import io.pika.core.tls.ClusterTls;
import io.pika.core.tls.ServerIdentity;
import io.pika.manager.rest.http.Entrance;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Who can reach the manager, and whether the settings are safe for that. */
final class Exposure {
  private static final int LEAST_SECRET_CHARS = 16;

  private Exposure() {}

  static InetAddress address(Settings settings) throws UnsafeSettings {
    String bind = settings.get(ManagerSettings.BIND);
    InetAddress address;
    try {
      address = InetAddress.getByName(bind);
    } catch (UnknownHostException unknown) {
      throw new UnsafeSettings("bind: " + bind + " is not a valid address or a resolvable host name");
    }
    if (!address.isLoopbackAddress()) {
      if (settings.get(ManagerSettings.CLUSTER_SECRET_FILE).isEmpty()) {
        throw new UnsafeSettings(
            "bind " + bind + " can be reached from other machines: set cluster-secret-file, so that only "
                + "this cluster's nodes can connect");
      }
      if (!hasTls(settings) && !settings.get(ManagerSettings.ALLOW_PLAIN_HTTP)) {
        throw new UnsafeSettings(
            "bind " + bind + " can be reached from other machines, and tokens would cross the network "
                + "unencrypted: set tls-cert-file and tls-key-file, bind to 127.0.0.1 behind a TLS proxy, "
                + "or set allow-plain-http to yes on a trusted network");
      }
    }
    return address;
  }

  static boolean hasTls(Settings settings) {
    return !settings.get(ManagerSettings.TLS_CERT_FILE).toString().isEmpty();
  }

  /** How people reach the REST API. */
  static Entrance entrance(Settings settings, InetAddress address, @Nullable ServerIdentity identity) {
    Entrance.Way way = settings.get(ManagerSettings.BEHIND_PROXY) ? Entrance.Way.PROXY : Entrance.Way.DIRECT;
    return new Entrance(address.getHostAddress(), settings.get(ManagerSettings.PORT),
        identity == null ? null : identity.context(), way,
        AllowedHosts.parse(settings.get(ManagerSettings.ALLOWED_HOSTS)));
  }

  /** Null: no TLS. */
  static @Nullable ServerIdentity identity(Settings settings) throws UnsafeSettings {
    Path key = settings.get(ManagerSettings.TLS_KEY_FILE);
    if (hasTls(settings) == key.toString().isEmpty()) {
      throw new UnsafeSettings("tls-cert-file and tls-key-file must be set together");
    }
    if (!hasTls(settings)) {
      return null;
    }
    try {
      return ServerIdentity.of(settings.get(ManagerSettings.TLS_CERT_FILE), key, System::nanoTime);
    } catch (IOException unusable) {
      throw new UnsafeSettings("tls-cert-file and tls-key-file: " + unusable.getMessage());
    }
  }

  /** How nodes and managers prove themselves to each other beside the secret; null: by the secret alone. */
  static @Nullable ClusterTls cluster(Settings settings) throws UnsafeSettings {
    try {
      return ClusterTls.of(settings.get(ManagerSettings.CLUSTER_CERT_FILE),
          settings.get(ManagerSettings.CLUSTER_KEY_FILE), settings.get(ManagerSettings.CLUSTER_CA_FILE),
          System::nanoTime);
    } catch (IOException unusable) {
      throw new UnsafeSettings(
          "cluster-cert-file, cluster-key-file and cluster-ca-file: " + unusable.getMessage());
    }
  }

  /** The cluster's secret; empty when none is set. */
  static String secret(Settings settings) throws UnsafeSettings {
    String file = settings.get(ManagerSettings.CLUSTER_SECRET_FILE);
    if (file.isEmpty()) {
      return "";
    }
    String secret;
    try {
      secret = SecretText.read(Path.of(file));
    } catch (IOException unreadable) {
      throw new UnsafeSettings("cluster-secret-file: " + file + " cannot be read: " + unreadable);
    }
    if (secret.length() < LEAST_SECRET_CHARS || !secret.chars().allMatch(c -> c > 0x20 && c < 0x7f)) {
      throw new UnsafeSettings(
          "cluster-secret-file: " + file + " must contain at least " + LEAST_SECRET_CHARS
              + " visible ASCII characters and no spaces; generate a secret with: openssl rand -base64 32");
    }
    return secret;
  }
}
