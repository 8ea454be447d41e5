package io.pika.node.server.admin;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.pika.core.net.AllowedHosts;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The node's page for machines: {@code /metrics} (Prometheus), {@code /health} (JSON; 503 while there is trouble) and
 * {@code /ready} (200 from when its replicas have caught up until SIGTERM). Reads only.
 */
final class AdminHttp implements AutoCloseable {

  private static final int BACKLOG = 64;
  private static final JsonFactory JSON = new JsonFactory();

  /**
   * An answer.
   *
   * @param good false: status 503
   */
  record Page(boolean good, Object body) {}

  private final HttpServer http;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final @Nullable String token;
  private final AllowedHosts hosts;

  /**
   * Binds, and answers from {@link #start} on.
   *
   * @param token asked for as {@code Authorization: Bearer}; null: none
   */
  AdminHttp(InetSocketAddress address, @Nullable String token, AllowedHosts hosts) throws IOException {
    this.http = HttpServer.create(address, BACKLOG);
    this.http.setExecutor(threads);
    this.token = token;
    this.hosts = hosts;
  }

  AdminHttp text(String path, Supplier<String> content) {
    http.createContext(path, exchange -> answer(exchange, path, () -> new Page(true, content.get()),
        "text/plain; version=0.0.4; charset=utf-8"));
    return this;
  }

  /** @param content its body is written as JSON: maps, lists, text, whole numbers, true and false */
  AdminHttp json(String path, Supplier<Page> content) {
    http.createContext(path, exchange -> answer(exchange, path, content, "application/json"));
    return this;
  }

  void start() {
    http.start();
  }

  private void answer(HttpExchange exchange, String path, Supplier<Page> content, String type)
      throws IOException {
    try (exchange) {
      Headers headers = exchange.getRequestHeaders();
      String refusal = hosts.refusal(headers.getFirst("Host"), headers.getFirst("Origin"));
      if (refusal != null) {
        send(exchange, 403, "text/plain", refusal + "\n");
      } else if (!exchange.getRequestURI().getPath().equals(path)) {
        send(exchange, 404, "text/plain", "not found; see /metrics, /health and /ready\n");
      } else if (!exchange.getRequestMethod().equals("GET")) {
        send(exchange, 405, "text/plain", "GET only\n");
      } else if (!isAllowed(exchange)) {
        exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
        send(exchange, 401, "text/plain",
            "send the token from admin-token-file as Authorization: Bearer ...\n");
      } else {
        Page page = content.get();
        send(exchange, page.good ? 200 : 503, type,
            page.body instanceof String text ? text : asJson(page.body));
      }
    }
  }

  /** Not by a mapper, whose 600 classes would be megabytes of each node. */
  static String asJson(Object body) {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
      write(body, out);
    }
    return text + "\n";
  }

  private static void write(Object value, JsonGenerator out) {
    if (value instanceof Map<?, ?> fields) {
      out.writeStartObject();
      fields.forEach((name, each) -> write(each, out.writeName(name.toString())));
      out.writeEndObject();
    } else if (value instanceof List<?> items) {
      out.writeStartArray();
      items.forEach(each -> write(each, out));
      out.writeEndArray();
    } else if (value instanceof Number || value instanceof Boolean) {
      out.writeRawValue(value.toString());
    } else {
      out.writeString(value.toString());
    }
  }

  private boolean isAllowed(HttpExchange exchange) {
    if (token == null) {
      return true;
    }
    String given = exchange.getRequestHeaders().getFirst("Authorization");
    return given != null && MessageDigest.isEqual(given.getBytes(StandardCharsets.UTF_8),
        ("Bearer " + token).getBytes(StandardCharsets.UTF_8));
  }

  private static void send(HttpExchange exchange, int status, String type, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    exchange.getResponseHeaders().set("Content-Type", type);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
  }

  @Override
  public void close() {
    http.stop(0);
    threads.close();
  }
}
