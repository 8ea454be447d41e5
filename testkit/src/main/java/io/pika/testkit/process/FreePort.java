package io.pika.testkit.process;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * TCP ports of loopback for programs that a test starts. They lie below the range that the system gives out by itself, so a program
 * finds its port free however late it starts, and again after it was killed.
 */
public final class FreePort {
  private static final int FIRST = 21_000;
  private static final int END = 29_000;
  private static final int ATTEMPTS = 1_000;

  /** The UDP port of the same number says "given" to all test processes of the machine, until this one ends. */
  private static final List<DatagramSocket> CLAIMS = new ArrayList<>();

  private FreePort() {}

  /**
   * A port that nobody listens on, and that no test process which still runs was given.
   *
   * @throws IllegalStateException none was found
   */
  public static synchronized int any() {
    IOException last = null;
    for (int i = 0; i < ATTEMPTS; i++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
      try (ServerSocket probe = new ServerSocket()) {
        // The claim first: a probe of somebody else's port could keep their program from starting.
        CLAIMS.add(new DatagramSocket(address));
        probe.setReuseAddress(true);
        probe.bind(address);
        return port;
      } catch (IOException taken) {
        last = taken;
      }
    }
    throw new IllegalStateException("no free port between " + FIRST + " and " + END, last);
  }
}
