package io.pika.node;

import io.pika.core.rpc.ClientEndpoint;
import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.node.settings.NodeSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The addresses that this node listens on, checked before anything else is done: nothing listens beyond this machine
 * without credentials, and every port is free. A port of 0 is replaced by a free one.
 *
 * @param clients one for each address of {@code bind}, all with the same port
 * @param encrypted the same with TLS; none: there is no such port
 * @param http of the HTTP API, and {@code https} with TLS; none: there is no such port
 */
record Listeners(List<InetSocketAddress> clients, List<InetSocketAddress> encrypted,
    List<InetSocketAddress> http,
    List<InetSocketAddress> https, List<InetSocketAddress> sentinel, List<InetSocketAddress> sentinelTls,
    InetSocketAddress peers,
    InetSocketAddress admin) {
  static Listeners of(Settings settings) throws StartException {
    List<InetAddress> clientHosts = clientHosts(settings, NodeSettings.BIND);
    InetAddress peerHost = resolve(NodeSettings.PEER_BIND, settings.get(NodeSettings.PEER_BIND));
    InetAddress adminHost = resolve(NodeSettings.ADMIN_BIND, settings.get(NodeSettings.ADMIN_BIND));
    Setting<Path> credential = Secrets.source(settings);
    refuseUnlessSafe(NodeSettings.PEER_BIND, peerHost, isGiven(settings, credential), credential.name());
    refuseUnlessSafe(NodeSettings.ADMIN_BIND, adminHost, isGiven(settings, NodeSettings.ADMIN_TOKEN_FILE),
        "admin-token-file");
    if (settings.get(NodeSettings.SENTINEL_TLS_PORT) != 0 && settings.get(NodeSettings.TLS_PORT) == 0) {
      throw new StartException(ExitCode.USAGE, "sentinel-tls-port needs tls-port, to which it sends clients");
    }
    int clientPort = settings.get(NodeSettings.PORT);
    List<InetSocketAddress> clients = new ArrayList<>();
    for (InetAddress host : clientHosts) {
      clients.add(free(NodeSettings.PORT, host, clientPort));
      clientPort = clients.getLast().getPort();
    }
    return new Listeners(clients, encrypted(settings, NodeSettings.TLS_PORT, clientHosts),
        optional(settings, NodeSettings.HTTP_PORT, clientHosts),
        encrypted(settings, NodeSettings.HTTPS_PORT, clientHosts),
        optional(settings, NodeSettings.SENTINEL_PORT, clientHosts),
        encrypted(settings, NodeSettings.SENTINEL_TLS_PORT, clientHosts),
        free(NodeSettings.PEER_PORT, peerHost, settings.get(NodeSettings.PEER_PORT)),
        free(NodeSettings.ADMIN_PORT, adminHost, settings.get(NodeSettings.ADMIN_PORT)));
  }

  private static List<InetAddress> clientHosts(Settings settings, Setting<String> setting)
      throws StartException {
    List<InetAddress> hosts = new ArrayList<>();
    for (String name : settings.get(setting).strip().split("[\\s,]+")) {
      InetAddress host = resolve(setting, name);
      refuseUnlessSafe(setting, host, settings.get(NodeSettings.REQUIRE_PASSWORD),
          "require-password yes, so that only tables with a password are served");
      hosts.add(host);
    }
    return hosts.stream().distinct().toList();
  }

  private static List<InetSocketAddress> encrypted(Settings settings, Setting<Integer> port,
      List<InetAddress> bind)
      throws StartException {
    return optional(settings, port, settings.get(port) == 0 || settings.get(NodeSettings.TLS_BIND).isBlank()
        ? bind
        : clientHosts(settings, NodeSettings.TLS_BIND));
  }

  private static List<InetSocketAddress> optional(Settings settings, Setting<Integer> port,
      List<InetAddress> hosts)
      throws StartException {
    List<InetSocketAddress> addresses = new ArrayList<>();
    for (InetAddress host : settings.get(port) == 0 ? List.<InetAddress>of() : hosts) {
      addresses.add(free(port, host, settings.get(port)));
    }
    return addresses;
  }

  boolean usesTls() {
    return !encrypted.isEmpty() || !https.isEmpty();
  }

  /** What connection details show. They prefer TLS. */
  ClientEndpoint endpoint(Settings settings) throws StartException {
    boolean tls = !encrypted.isEmpty();
    int announced = settings.get(tls ? NodeSettings.ANNOUNCE_TLS_PORT : NodeSettings.ANNOUNCE_PORT);
    String host = settings.get(NodeSettings.ANNOUNCE_HOST);
    return ClientEndpoint.newBuilder().setHost(host.isEmpty() ? advertisedHost(settings) : host).setTls(tls)
        .setPort(announced == 0 ? (tls ? encrypted : clients).getFirst().getPort() : announced)
        .setTenantDomain(settings.get(NodeSettings.TENANT_DOMAIN)).setHttpTls(!https.isEmpty())
        .setHttpPort(settings.get(https.isEmpty() ? NodeSettings.HTTP_PORT : NodeSettings.HTTPS_PORT))
        .setHttpUrl(settings.get(NodeSettings.ANNOUNCE_HTTP_URL)).build();
  }

  /** By which others reach this node. */
  String advertisedHost(Settings settings) throws StartException {
    String asked = settings.get(NodeSettings.ADVERTISE_HOST);
    if (!asked.isEmpty()) {
      return asked;
    }
    InetAddress first = clients.getFirst().getAddress();
    if (first.isAnyLocalAddress()) {
      throw new StartException(ExitCode.USAGE, "bind is " + first.getHostAddress()
          + ", which is not an address to connect to: set advertise-host to the name or address of this"
          + " machine");
    }
    return first.getHostAddress();
  }

  static boolean isGiven(Settings settings, Setting<Path> file) {
    return !settings.get(file).toString().isEmpty();
  }

  private static InetAddress resolve(Setting<String> setting, String host) throws StartException {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException unknown) {
      throw new StartException(ExitCode.ADDRESS, setting.name() + ": cannot resolve " + host);
    }
  }

  private static void refuseUnlessSafe(Setting<String> setting, InetAddress host, boolean safe, String needed)
      throws StartException {
    if (!safe && !host.isLoopbackAddress()) {
      throw new StartException(ExitCode.USAGE, setting.name() + " " + host.getHostAddress()
          + " is reachable from other machines: set " + needed + ", or listen on 127.0.0.1");
    }
  }

  static InetSocketAddress free(Setting<Integer> setting, InetAddress host, int port)
      throws StartException {
    try (ServerSocket probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(host, port));
      return new InetSocketAddress(host, probe.getLocalPort());
    } catch (IOException taken) {
      throw new StartException(ExitCode.ADDRESS,
          "cannot listen on " + host.getHostAddress() + ":" + port + " (" + taken.getMessage() + "): set "
              + setting.name() + " to another port, or stop the process that uses it");
    }
  }
}
