package io.pika.cli.local;

import io.pika.cli.api.HttpClients;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Asks a process on this machine one short question. Never throws for a process that does not answer. */
public final class Probe {
  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final int MAX_REPLY_BYTES = 4096;

  private final HttpClient http;

  public Probe() {
    this(null);
  }

  /** Takes whose certificates to accept; null if nothing is asked over TLS. */
  public Probe(@Nullable SSLContext trust) {
    HttpClient.Builder client = HttpClient.newBuilder().connectTimeout(PATIENCE);
    this.http = HttpClients.build(trust == null ? client : client.sslContext(trust));
  }

  /** A page, and the bearer token that it needs. */
  public record Target(URI uri, @Nullable String token) {}

  /** What a GET was answered with, whatever the status. */
  public record Answer(int status, String body) {
    /** For {@code /ready}: a node serves clients, but is not ready, while its replicas catch up. One that is stopping does not count. */
    public boolean isServing() {
      return status == HttpURLConnection.HTTP_OK
          || (body.contains("\"serving\":true") && !body.contains("\"reason\":\"stopping\""));
    }
  }

  public Optional<Answer> get(int port, String path) throws InterruptedException {
    return get(new Target(URI.create("http://127.0.0.1:" + port + path), null));
  }

  public Optional<Answer> get(Target target) throws InterruptedException {
    HttpRequest.Builder builder = HttpRequest.newBuilder(target.uri()).timeout(PATIENCE);
    if (target.token() != null) {
      builder.header("Authorization", "Bearer " + target.token());
    }
    HttpRequest request = builder.build();
    try {
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      return Optional.of(new Answer(response.statusCode(), response.body()));
    } catch (IOException silent) {
      return Optional.empty();
    }
  }

  /** First line of the reply to an inline command, with its type byte: {@code +PONG}, {@code :3}, {@code -ERR ...}. */
  public Optional<String> redis(int port, String command) {
    try (Socket socket = new Socket()) {
      int patienceMs = Math.toIntExact(PATIENCE.toMillis());
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), patienceMs);
      socket.setSoTimeout(patienceMs);
      socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
      return Optional.of(line(socket.getInputStream()));
    } catch (IOException silent) {
      return Optional.empty();
    }
  }

  private static String line(InputStream in) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.length() > MAX_REPLY_BYTES) {
        throw new IOException("incomplete reply");
      }
      if (next != '\r') {
        line.append((char) next);
      }
    }
    return line.toString();
  }
}
