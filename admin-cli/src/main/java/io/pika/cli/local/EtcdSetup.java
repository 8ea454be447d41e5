package io.pika.cli.local;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The options of {@code up --etcd}, as {@code cluster.json} remembers them.
 *
 * @param endpoints URLs with a host and a port, separated by commas
 * @param prefix unique to this cluster, so that a new cluster never finds the metadata of a purged one
 */
public record EtcdSetup(String endpoints, String prefix, int managers) {
  public static final int MAX_MANAGERS = 5;
  private static final int CONNECT_TIMEOUT_MS = 3000;
  private static final int MAX_PORT = 65_535;

  public EtcdSetup {
    Objects.requireNonNull(prefix, "prefix is missing");
    parse(endpoints);
    if (managers < 1 || managers > MAX_MANAGERS) {
      throw new IllegalArgumentException("--managers must be from 1 to " + MAX_MANAGERS);
    }
  }

  /** The manager settings that select this store. */
  public Map<String, String> settings() {
    return Map.of("store", "etcd", "etcd-endpoints", endpoints, "etcd-prefix", prefix);
  }

  /** Managers wait for etcd indefinitely, so a mistyped address has to be caught before they start. */
  public void checkReachable() throws LocalTrouble {
    List<String> errors = new ArrayList<>();
    for (URI endpoint : parse(endpoints)) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(endpoint.getHost(), endpoint.getPort()), CONNECT_TIMEOUT_MS);
        return;
      } catch (IOException failure) {
        errors.add(endpoint + ": " + failure.getMessage());
      }
    }
    throw new LocalTrouble("cannot connect to etcd; check that it is running at this address", errors);
  }

  private static List<URI> parse(String endpoints) {
    String scheme = endpoints.startsWith("https:") ? "https" : "http";
    List<URI> parsed = new ArrayList<>();
    for (String endpoint : endpoints.split(",", -1)) {
      URI uri = endpoint.matches(scheme + "://[^/?#@]+") ? URI.create(endpoint) : null;
      if (uri == null || uri.getPort() < 1 || uri.getPort() > MAX_PORT) {
        throw new IllegalArgumentException(
            "--etcd takes URLs such as http://127.0.0.1:2379, separated by commas,"
                + " all http or all https, without credentials");
      }
      parsed.add(uri);
    }
    return parsed;
  }
}
