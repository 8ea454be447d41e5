package io.pika.tests.launcher;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.pika.core.tls.ServerIdentity;
import io.pika.testkit.etcd.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The bucket {@code mock} in memory, behind TLS and in one region. It can break the rules as some S3-compatible servers do. */
final class MockS3 implements AutoCloseable {
  static final String REGION = "mock-region-1";
  private static final String ROOT = "/mock";

  enum Mode {
    WORKING, UNORDERED, OVERWRITING, DENYING
  }

  volatile Mode mode = Mode.WORKING;
  private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  private final HttpsServer server;

  MockS3(TestCertificates certificates) throws IOException {
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(
        ServerIdentity.of(certificates.certificate(), certificates.key(), System::nanoTime).context()));
    server.createContext("/", exchange -> {
      try (exchange) {
        handle(exchange, exchange.getRequestBody().readAllBytes());
      }
    });
    server.start();
  }

  String endpoint() {
    return "https://127.0.0.1:" + server.getAddress().getPort();
  }

  private void handle(HttpExchange exchange, byte[] body) throws IOException {
    String key = exchange.getRequestURI().getPath().substring(ROOT.length()).replaceFirst("^/", "");
    String method = exchange.getRequestMethod();
    if (!String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")).contains(REGION)) {
      fail(exchange, 400, "AuthorizationHeaderMalformed");
    } else if (mode == Mode.DENYING) {
      fail(exchange, 403, "AccessDenied");
    } else if (method.equals("PUT")) {
      if (objects.putIfAbsent(key, body) == null || mode == Mode.OVERWRITING) {
        send(exchange, 200, new byte[0]);
      } else {
        fail(exchange, 412, "PreconditionFailed");
      }
    } else if (method.equals("DELETE")) {
      objects.remove(key);
      send(exchange, 204, new byte[0]);
    } else if (!method.equals("GET")) {
      fail(exchange, 501, "NotImplemented");
    } else if (key.isEmpty()) {
      list(exchange);
    } else {
      get(exchange, key);
    }
  }

  private void get(HttpExchange exchange, String key) throws IOException {
    byte[] content = objects.get(key);
    if (content == null) {
      fail(exchange, 404, "NoSuchKey");
      return;
    }
    String[] range = Objects.requireNonNull(exchange.getRequestHeaders().getFirst("Range")).split("[=-]", -1);
    send(exchange, 206, Arrays.copyOfRange(content, Integer.parseInt(range[1]),
        (int) Math.min(content.length, Long.parseLong(range[2]) + 1)));
  }

  private void list(HttpExchange exchange) throws IOException {
    Map<String, String> query = Stream.of(exchange.getRequestURI().getRawQuery().split("&", -1))
        .map(pair -> (pair + "=").split("=", -1))
        .collect(
            Collectors.toMap(pair -> pair[0], pair -> URLDecoder.decode(pair[1], StandardCharsets.UTF_8)));
    String prefix = query.getOrDefault("prefix", "");
    List<String> keys = objects.tailMap(query.getOrDefault("start-after", ""), false).keySet().stream()
        .filter(key -> key.startsWith(prefix)).toList();
    Stream<String> entries = query.containsKey("delimiter")
        ? keys.stream().map(key -> key.substring(0, key.indexOf('/', prefix.length()) + 1))
            .filter(directory -> !directory.isEmpty()).distinct()
            .map(directory -> "<CommonPrefixes><Prefix>" + directory + "</Prefix></CommonPrefixes>")
        : (mode == Mode.UNORDERED ? keys.reversed() : keys).stream()
            .map(key -> "<Contents><Key>" + key + "</Key></Contents>");
    send(exchange, 200, entries.collect(Collectors.joining("", "<ListBucketResult>", "</ListBucketResult>"))
        .getBytes(StandardCharsets.UTF_8));
  }

  private static void fail(HttpExchange exchange, int status, String code) throws IOException {
    send(exchange, status, ("<Error><Code>" + code + "</Code></Error>").getBytes(StandardCharsets.UTF_8));
  }

  private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    if (body.length > 0) {
      exchange.getResponseBody().write(body);
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
