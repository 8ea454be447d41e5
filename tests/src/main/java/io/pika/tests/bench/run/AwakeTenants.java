package io.pika.tests.bench.run;

import io.pika.testkit.process.AdminApi;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Small tenants that arrive at a steady rate and stay awake. Each is created with a generated password, logs in, and then sends a SET and a
 * GET at a fixed interval, as a health check or a queue worker does.
 */
public final class AwakeTenants implements AutoCloseable {
  private static final int TIMEOUT_MS = 60_000;
  private static final int BUFFER_BYTES = 256;

  private final AdminApi api;
  private final int port;
  private final Duration interval;
  private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  private final Queue<Double> firstReplies = new ConcurrentLinkedQueue<>();
  private final Queue<Double> laterReplies = new ConcurrentLinkedQueue<>();
  private final Map<String, Integer> errors = new ConcurrentHashMap<>();
  private volatile boolean sending = true;

  public AwakeTenants(AdminApi api, int port, Duration interval) {
    this.api = api;
    this.port = port;
    this.interval = interval;
  }

  /** Returns when the last one has started to arrive. A slow tenant does not delay the next. */
  public void arrive(int count, int perSecond) throws InterruptedException {
    long started = System.nanoTime();
    for (int number = 0; number < count; number++) {
      TimeUnit.NANOSECONDS.sleep(started + number * 1_000_000_000L / perSecond - System.nanoTime());
      String name = "awake-" + number;
      clients.execute(() -> {
        try {
          run(name);
        } catch (IOException | InterruptedException | RuntimeException failure) {
          errors.merge(failure.toString(), 1, Integer::sum);
        }
      });
    }
  }

  /** A bare socket, because the buffers of thousands of clients would not fit in the benchmark's heap. */
  private void run(String name) throws IOException, InterruptedException {
    String password = api.post("/tenants", Map.of("name", name, "generatePassword", true)).good()
        .get("generatedPassword").asString();
    long next = System.nanoTime();
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    sockets.add(socket);
    socket.setSoTimeout(TIMEOUT_MS);
    socket.setTcpNoDelay(true);
    InputStream replies = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
    call(socket, replies, "AUTH " + name + " " + password, "+OK");
    for (long round = 0; round == 0 || sending; round++) {
      long started = round == 0 ? next : System.nanoTime();
      String value = name + "-" + round;
      call(socket, replies, "SET key " + value, "+OK");
      (round == 0 ? firstReplies : laterReplies).add(Activations.millisSince(started));
      call(socket, replies, "GET key", value);
      next = Math.max(next + interval.toNanos(), System.nanoTime());
      TimeUnit.NANOSECONDS.sleep(next - System.nanoTime());
    }
  }

  private void call(Socket socket, InputStream replies, String command, String expected) throws IOException {
    socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
    String line = readLine(replies);
    String reply = line.matches("\\$\\d+") ? readLine(replies) : line;
    if (!reply.equals(expected)) {
      errors.merge(reply.replaceAll("\\d+", "N"), 1, Integer::sum);
    }
  }

  private static String readLine(InputStream replies) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = replies.read(); next != '\n'; next = replies.read()) {
      if (next < 0) {
        throw new EOFException("the gateway closed the connection");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  /** The connections stay open. */
  public void stopSending() {
    sending = false;
    clients.close();
  }

  /** Turns off the suspension of the first so many. */
  public void keepAwake(int count) {
    for (int number = 0; number < count; number++) {
      api.put("/tables/awake-" + number + "%2Fdb0/suspend-after", Map.of("suspendAfter", "never")).good();
    }
  }

  /** From each tenant's connect to the reply to its first SET, which creates and wakes its database. */
  public List<Double> firstReplies() {
    return List.copyOf(firstReplies);
  }

  /** The times of the other SETs since the last call. */
  public List<Double> takeLaterReplies() {
    return Stream.generate(laterReplies::poll).takeWhile(Objects::nonNull).toList();
  }

  /** Wrong replies and failed clients, with how often each occurred. */
  public Map<String, Integer> errors() {
    return new TreeMap<>(errors);
  }

  @Override
  public void close() throws IOException {
    stopSending();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
