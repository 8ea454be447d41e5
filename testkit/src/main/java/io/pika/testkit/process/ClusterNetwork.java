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
 * The links of a {@link TestCluster}: a {@link FaultProxy} between each two nodes, and between each node and each manager, one for
 * each side that connects. Clients of the tests connect to the processes themselves and reach them whatever is cut.
 *
 * <p>Nodes tell the others their host's name, and each process has a file of its own that says what address a name has:
 * 127.1.<i>who connects</i>.<i>to whom</i>, or 127.2 for a manager, where the proxy listens.
 */
public final class ClusterNetwork implements AutoCloseable {
  private final List<Link> links = new ArrayList<>();

  /** @param from who connects */
  private record Link(Member from, Member to, FaultProxy proxy) {}

  /** What a member's JVM needs to know. Before the member is made. */
  static String hostsArgument(Path dir, String member) {
    return "-Djdk.net.hosts.file=" + hostsFile(dir, member);
  }

  private static Path hostsFile(Path dir, String member) {
    return dir.resolve("hosts-" + member);
  }

  private static String host(int node) {
    return "node-" + node + ".test";
  }

  /** Puts itself between processes that do not run yet. */
  ClusterNetwork(Path dir, List<Member> managers, List<Member> nodes) {
    for (int from = 1; from <= managers.size(); from++) {
      linkToNodes(dir, managers.get(from - 1), "127.2." + from + ".", nodes);
    }
    for (int from = 1; from <= nodes.size(); from++) {
      Member node = nodes.get(from - 1);
      node.set("advertise-host", host(from));
      linkToNodes(dir, node, "127.1." + from + ".", nodes);
      node.set("manager", managers.stream().map(manager -> "127.0.0.1:" + link(node, manager))
          .collect(Collectors.joining(",")));
    }
  }

  private void linkToNodes(Path dir, Member from, String subnet, List<Member> nodes) {
    List<String> hosts = new ArrayList<>(List.of("127.0.0.1 localhost " + ownHost()));
    for (int number = 1; number <= nodes.size(); number++) {
      Member to = nodes.get(number - 1);
      hosts.add((from == to ? "127.0.0.1" : subnet + number) + " " + host(number));
      if (from != to) {
        for (int port : to.internalPorts()) {
          links.add(
              new Link(from, to, FaultProxy.between(new InetSocketAddress(subnet + number, port), port)));
        }
      }
    }
    write(hostsFile(dir, from.name()), hosts);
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
