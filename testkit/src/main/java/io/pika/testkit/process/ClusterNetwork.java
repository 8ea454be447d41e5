package io.pika.testkit.process;

import io.pika.testkit.process.FaultProxy.Way;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The links of a {@link TestCluster}: a {@link FaultProxy} between each two nodes, one for each that connects, and between each node
 * and each manager. Clients of the tests connect to the processes themselves and reach them whatever is cut.
 *
 * <p>Nodes tell each other their host's name, and each has a file of its own that says what address a name has:
 * 127.1.<i>who connects</i>.<i>to whom</i>, where the proxy listens.
 */
public final class ClusterNetwork implements AutoCloseable {
  /** The number of the managers' hosts file. It names no node, and keeps their lookups from the system's resolver. */
  static final int MANAGERS = 0;

  private final List<Link> links = new ArrayList<>();

  /** @param from who connects */
  private record Link(Member from, Member to, FaultProxy proxy) {}

  /** What a node's JVM needs to know. Before the node is made. */
  static String hostsArgument(Path dir, int node) {
    return "-Djdk.net.hosts.file=" + hostsFile(dir, node);
  }

  private static Path hostsFile(Path dir, int node) {
    return dir.resolve("hosts-" + node);
  }

  private static String host(int node) {
    return "node-" + node + ".test";
  }

  private static String address(int from, int to) {
    return "127.1." + from + "." + to;
  }

  /** Puts itself between processes that do not run yet. */
  ClusterNetwork(Path dir, List<Member> managers, List<Member> nodes) {
    write(hostsFile(dir, MANAGERS), List.of("127.0.0.1 localhost " + ownHost()));
    for (int from = 1; from <= nodes.size(); from++) {
      Member node = nodes.get(from - 1);
      node.set("advertise-host", host(from));
      List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost " + ownHost()));
      for (int to = 1; to <= nodes.size(); to++) {
        hosts.add((from == to ? "127.0.0.1" : address(from, to)) + " " + host(to));
        if (from != to) {
          for (int port : nodes.get(to - 1).internalPorts()) {
            links.add(new Link(node, nodes.get(to - 1),
                FaultProxy.between(new InetSocketAddress(address(from, to), port), port)));
          }
        }
      }
      write(hostsFile(dir, from), hosts);
      node.set("manager", managers.stream().map(manager -> "127.0.0.1:" + link(node, manager))
          .collect(Collectors.joining(",")));
    }
  }

  private int link(Member node, Member manager) {
    FaultProxy proxy = FaultProxy.to(Integer.parseInt(manager.setting("rpc-port")));
    links.add(new Link(node, manager, proxy));
    return proxy.port();
  }

  private static String ownHost() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException nameless) {
      return "";
    }
  }

  private static void write(Path file, List<String> lines) {
    try {
      Files.write(file, lines);
    } catch (IOException trouble) {
      throw new UncheckedIOException(trouble);
    }
  }

  /** Neither nodes nor managers hear from it, nor it from them. */
  public void cutOff(Member node) {
    mute(node);
    deafen(node);
  }

  /** Nothing that it says arrives; it hears the others. */
  public void mute(Member node) {
    for (Link link : links) {
      if (link.from == node) {
        link.proxy.hold(Way.TO_TARGET);
      } else if (link.to == node) {
        link.proxy.hold(Way.FROM_TARGET);
      }
    }
  }

  /** It hears nobody; what it says arrives. */
  public void deafen(Member node) {
    for (Link link : links) {
      if (link.from == node) {
        link.proxy.hold(Way.FROM_TARGET);
      } else if (link.to == node) {
        link.proxy.hold(Way.TO_TARGET);
      }
    }
  }

  /** These two do not hear from each other; everybody else hears both. */
  public void separate(Member one, Member other) {
    for (Link link : links) {
      if (link.from == one && link.to == other || link.from == other && link.to == one) {
        link.proxy.hold();
      }
    }
  }

  /** The client's requests reach the server, but its replies are held. */
  public void holdReplies(Member client, Member server) {
    links.stream().filter(link -> link.from == client && link.to == server)
        .forEach(link -> link.proxy.hold(Way.FROM_TARGET));
  }

  /** Closes the client's connections to the server, losing what they held. It may connect again. */
  public void disconnect(Member client, Member server) {
    links.stream().filter(link -> link.from == client && link.to == server)
        .forEach(link -> link.proxy.disconnect());
  }

  /** The members of this group hear each other and nobody else. */
  public void isolate(List<Member> group) {
    links.stream().filter(link -> group.contains(link.from) != group.contains(link.to))
        .forEach(link -> link.proxy.hold());
  }

  /** Everything arrives, also what was sent meanwhile. */
  public void heal() {
    links.forEach(link -> link.proxy.release());
  }

  /** So much later arrives what is sent from now on, on every link, each way. */
  public void delay(Duration delay) {
    links.forEach(link -> link.proxy.delay(delay));
  }

  @Override
  public void close() {
    links.forEach(link -> link.proxy.close());
  }
}
