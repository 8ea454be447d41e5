package io.pika.tests.kubernetes;

import io.pika.core.tls.PemFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * The steady load of {@link PodsIT}, which runs in the pods' network until its input closes. Each tenant's client increments a counter 50
 * times a second over TLS, and prints a line "TIME TENANT EVENT DETAIL" for whatever is not a quick and correct reply.
 */
final class PodClients {
  static final String PASSWORD = "a-long-tenant-secret";
  private static final int INTERVAL_MS = 20;
  private static final int REPORTED_PAUSE_MS = 250;
  private static final int READ_TIMEOUT_MS = 120_000;

  private final String tenant;
  private final String host;
  private final SSLSocketFactory tls;
  private long acknowledged;
  /** Whether an increment may have been applied without a reply. */
  private boolean inDoubt = true;
  private boolean reconnected = true;
  private long lastReplyMs = System.currentTimeMillis();

  private PodClients(String tenant, String host, SSLSocketFactory tls) {
    this.tenant = tenant;
    this.host = host;
    this.tls = tls;
  }

  /** Takes the Service's address, the CA file and the tenants. */
  public static void main(String[] arguments) throws IOException {
    SSLSocketFactory tls = PemFiles.trusting(Path.of(arguments[1])).getSocketFactory();
    for (String tenant : List.of(arguments).subList(2, arguments.length)) {
      Thread.ofPlatform().daemon().start(new PodClients(tenant, arguments[0], tls)::run);
    }
    System.in.readAllBytes();
  }

  private void run() {
    while (true) {
      try (SSLSocket socket = (SSLSocket) tls.createSocket()) {
        report("step", "connecting");
        socket.connect(new InetSocketAddress(host, 6379), 2000);
        report("step", "connected");
        socket.setSoTimeout(READ_TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        socket.startHandshake();
        report("step", "encrypted");
        increment(socket,
            new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)));
      } catch (IOException closed) {
        inDoubt = true;
        reconnected = true;
        report("disconnected", closed);
        LockSupport.parkNanos(100_000_000);
      }
    }
  }

  private void increment(Socket socket, BufferedReader replies) throws IOException {
    String login = call(socket, replies, "AUTH " + tenant + " " + PASSWORD);
    if (!login.equals("+OK")) {
      throw new IOException(login);
    }
    report("step", "logged in");
    for (long count = 0;; count++) {
      String reply = call(socket, replies, "INCR counter");
      if (reply.startsWith(":")) {
        check(Long.parseLong(reply.substring(1)));
      } else {
        inDoubt = true;
        report("error", reply);
      }
      if (count % 50 == 0) {
        report("progress", acknowledged);
      }
      LockSupport.parkNanos(INTERVAL_MS * 1_000_000L);
    }
  }

  private void check(long value) {
    long before = acknowledged;
    acknowledged = value;
    if (value <= before || (value > before + 1 && !inDoubt)) {
      report("wrong", value + " after " + before);
    }
    long nowMs = System.currentTimeMillis();
    if (nowMs - lastReplyMs >= REPORTED_PAUSE_MS) {
      report(reconnected ? "reconnect" : "pause", nowMs - lastReplyMs);
    }
    lastReplyMs = nowMs;
    inDoubt = false;
    reconnected = false;
  }

  private static String call(Socket socket, BufferedReader replies, String command) throws IOException {
    socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
    String reply = replies.readLine();
    if (reply == null) {
      throw new IOException("the gateway has closed the connection");
    }
    return reply;
  }

  private void report(String event, Object detail) {
    System.out.printf(Locale.ROOT, "%d %s %s %s%n", System.currentTimeMillis(), tenant, event, detail);
  }
}
