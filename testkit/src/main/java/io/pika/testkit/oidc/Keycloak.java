package io.pika.testkit.oidc;

import io.pika.testkit.process.ExternalProcess;
import io.pika.testkit.process.FreePort;
import io.pika.testkit.process.InstalledTools;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.json.JsonMapper;

/** A Keycloak on a free loopback port, with its database in memory. */
public final class Keycloak implements AutoCloseable {
  private static final int HTTP_TIMEOUT_MS = 60_000;

  private final int port = FreePort.any();
  private final ExternalProcess process;

  public Keycloak(Path log) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(program().orElseThrow().toString(), "start-dev",
        "--db=dev-mem",
        "--http-host=127.0.0.1", "--http-port=" + port);
    builder.environment().putAll(Map.of("JAVA_HOME", System.getProperty("java.home"), "JAVA_OPTS_APPEND",
        "-XX:TieredStopAtLevel=1", "KC_BOOTSTRAP_ADMIN_USERNAME", "admin", "KC_BOOTSTRAP_ADMIN_PASSWORD",
        "admin"));
    process = ExternalProcess.start(builder, log, this::isReady);
  }

  public static Optional<Path> program() {
    return InstalledTools.find("kc.sh", "tools-keycloak");
  }

  public String issuer(String realm) {
    return url("/realms/" + realm);
  }

  /** Sends JSON to a path below {@code /admin/realms}, and fails unless it is accepted. */
  public void administer(String method, String path, String json) throws IOException {
    send(method, "/admin/realms" + path,
        Map.of("Authorization", "Bearer " + token(), "Content-Type", "application/json"), json);
  }

  private boolean isReady() {
    try {
      return !token().isEmpty();
    } catch (IOException notYet) {
      return false;
    }
  }

  private String token() throws IOException {
    return JsonMapper.shared().readTree(send("POST", "/realms/master/protocol/openid-connect/token",
        Map.of("Content-Type", "application/x-www-form-urlencoded"),
        "grant_type=password&client_id=admin-cli&username=admin&password=admin")).path("access_token")
        .asString();
  }

  private byte[] send(String method, String path, Map<String, String> headers, String body)
      throws IOException {
    var connection = (HttpURLConnection) URI.create(url(path)).toURL().openConnection(Proxy.NO_PROXY);
    try {
      connection.setConnectTimeout(HTTP_TIMEOUT_MS);
      connection.setReadTimeout(HTTP_TIMEOUT_MS);
      connection.setRequestMethod(method);
      connection.setRequestProperty("Accept", "application/json");
      headers.forEach(connection::setRequestProperty);
      connection.setDoOutput(true);
      connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      return connection.getInputStream().readAllBytes();
    } finally {
      connection.disconnect();
    }
  }

  private String url(String path) {
    return "http://127.0.0.1:" + port + path;
  }

  @Override
  public void close() {
    process.close();
  }
}
