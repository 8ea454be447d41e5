package io.pika.cli.dev;

import io.pika.cli.local.LocalTrouble;
import io.pika.cli.local.PortOwner;
import io.pika.cli.local.Ports;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Free ports for one server. A second passes between this check and the server's own bind, in which another {@code pika dev} could choose the
 * same ports. So each holds the UDP ports of the same numbers, which the system releases however the process ends.
 */
final class PortClaim implements AutoCloseable {
  /** All ports of such a base are below those of outgoing connections, which begin at 32768. */
  private static final int FIRST_BASE = 12_000;
  private static final int LAST_BASE = 22_000;
  private static final int ATTEMPTS = 100;

  private final InetAddress address;
  private final List<DatagramSocket> held = new ArrayList<>();
  private int clientPort;
  private int base;

  private PortClaim(InetAddress address) {
    this.address = address;
  }

  /** The other ports follow from the wanted one if they are free, so that URLs stay the same between starts. 0 is any port. */
  static PortClaim of(InetAddress address, int wanted, RandomGenerator random) throws LocalTrouble {
    PortClaim claim = new PortClaim(address);
    try {
      claim.choose(wanted, random);
      return claim;
    } catch (LocalTrouble failure) {
      claim.close();
      throw failure;
    }
  }

  private void choose(int wanted, RandomGenerator random) throws LocalTrouble {
    if (wanted != 0) {
      claimClientPort(wanted);
    }
    base = wanted >= Ports.LEAST && wanted <= Ports.MOST ? wanted : random.nextInt(FIRST_BASE, LAST_BASE);
    for (int attempt = 1; !claimAll(portsOf(new Ports(base)), wanted); attempt++) {
      if (attempt == ATTEMPTS) {
        throw new LocalTrouble("found no free ports on " + address.getHostAddress(),
            List.of("Check that it is an address of this machine."));
      }
      base = random.nextInt(FIRST_BASE, LAST_BASE);
    }
    clientPort = wanted == 0 ? base : wanted;
  }

  private void claimClientPort(int port) throws LocalTrouble {
    try {
      probe(address, port);
    } catch (IOException refused) {
      String reason = String.valueOf(refused.getMessage());
      throw refused instanceof BindException && reason.contains("in use")
          ? busy(port, PortOwner.find(port).orElse("another program"))
          : new LocalTrouble(
              "cannot listen on " + address.getHostAddress() + ", port " + port + ": " + reason);
    }
    try {
      hold(port);
    } catch (IOException taken) {
      throw busy(port, "another pika dev, which is starting");
    }
  }

  private static LocalTrouble busy(int port, String owner) {
    return new LocalTrouble("port " + port + " is in use by " + owner,
        List.of("Stop it, or choose another port with --port. --port 0 takes any free one."));
  }

  /** A standalone server checks even those ports that only name a role within the process. */
  private static List<Integer> portsOf(Ports ports) {
    return List.of(ports.httpApi(), ports.managerRest(), ports.admin(0), ports.admin(1), ports.raft(1),
        ports.service(1), ports.peer(0), ports.peer(1));
  }

  private boolean claimAll(List<Integer> ports, int wanted) {
    int before = held.size();
    try {
      if (wanted == 0) {
        claim(base);
      }
      for (int port : ports) {
        claim(port);
      }
      return true;
    } catch (IOException taken) {
      release(before);
      return false;
    }
  }

  private void claim(int port) throws IOException {
    hold(port);
    probe(address, port);
    probe(InetAddress.getLoopbackAddress(), port);
  }

  private void hold(int port) throws IOException {
    held.add(new DatagramSocket(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
  }

  private static void probe(InetAddress host, int port) throws IOException {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(host, port));
    }
  }

  private void release(int keep) {
    while (held.size() > keep) {
      held.removeLast().close();
    }
  }

  int clientPort() {
    return clientPort;
  }

  Ports ports() {
    return new Ports(base);
  }

  @Override
  public void close() {
    release(0);
  }
}
