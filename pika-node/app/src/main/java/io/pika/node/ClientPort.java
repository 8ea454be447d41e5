package io.pika.node;

import io.pika.node.server.NodeServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lets a standalone server keep its port for Redis clients closed until it has prepared their data. Thread-safe. */
public final class ClientPort {
  private boolean held;
  private @Nullable NodeServer gateway;
  private List<InetSocketAddress> addresses = List.of();

  /** Called before the gateway starts. */
  public synchronized void hold() {
    held = true;
  }

  /** Returns the addresses on which the gateway listens at once. */
  synchronized List<InetSocketAddress> offer(NodeServer server, List<InetSocketAddress> wanted) {
    if (!held) {
      return wanted;
    }
    gateway = server;
    addresses = wanted;
    return List.of();
  }

  /** Listens on a free loopback port, for the process's own clients. Logins are the same there. */
  public synchronized InetSocketAddress openPrivately() throws IOException {
    return Objects.requireNonNull(gateway).listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  /** A gateway that is started again later listens at once. */
  public synchronized void open() throws IOException {
    for (InetSocketAddress address : addresses) {
      try {
        Objects.requireNonNull(gateway).listen(address);
      } catch (IOException taken) {
        throw new IOException("cannot listen on port " + address.getPort() + ": " + taken.getMessage(),
            taken);
      }
    }
    held = false;
    gateway = null;
  }
}
