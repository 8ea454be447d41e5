package io.pika.tests.neighbours;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** As many idle connections of one tenant as the server takes. */
final class ConnectionLeak implements AutoCloseable {
  static final String NAME = "N4/connection-leak";

  /** Above the default of {@code maxclients}. */
  private static final int MAX_CONNECTIONS = 11_000;
  private static final int TIMEOUT_MS = 10_000;

  private final List<Socket> sockets = new ArrayList<>();

  /** Returns how many connections were accepted, and what ended the leak. */
  String fill(Tenant tenant) throws IOException {
    byte[] login = Payloads.resp(Payloads.times(1, "AUTH", tenant.name(), tenant.password()))
        .getBytes(StandardCharsets.US_ASCII);
    byte[] reply = new byte[128];
    while (sockets.size() < MAX_CONNECTIONS) {
      // A failure here, such as a low limit of open files, is not the server's refusal.
      Socket socket = new Socket(InetAddress.getLoopbackAddress(), Deployment.PORTS.base());
      String answer;
      try {
        socket.setSoLinger(true, 0);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.getOutputStream().write(login);
        answer = new String(reply, 0, Math.max(0, socket.getInputStream().read(reply)),
            StandardCharsets.US_ASCII).strip();
      } catch (IOException refused) {
        answer = refused.toString();
      }
      if (!answer.equals("+OK")) {
        socket.close();
        return sockets.size() + " connections, then " + (answer.isEmpty() ? "a disconnect" : answer);
      }
      sockets.add(socket);
    }
    return sockets.size() + " connections, none refused";
  }

  @Override
  public void close() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
