package io.pika.tests.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;

/**
 * A tenant without quotas that stays on shared compute. Its password is generated, so a login needs no slow hash.
 *
 * @param httpToken for the HTTP API
 * @param consoleToken for the manager's data routes
 */
record Tenant(String name, String password, String httpToken, String consoleToken) {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Returns when its database 0 is awake. */
  static Tenant create(AdminApi api, String name) throws IOException {
    String password = api
        .post("/tenants", Map.of("name", name, "generatePassword", true, "compute", "shared")).good()
        .get("generatedPassword").asString();
    String consoleToken = api.post("/tokens", Map.of("name", name + "/console", "role", "operator")).good()
        .get("token").asString();
    try (RespConnection client = open()) {
      TestCluster.await("the gateway knows " + name, TIMEOUT, () -> logsIn(client, name, password));
      assertThat(client.call("SET", "small", "value")).isEqualTo(RespValue.OK);
      Tenant tenant = new Tenant(name, password, client.call("ACL", "RESTTOKEN", "default", password).text(),
          consoleToken);
      api.put(tenant.tablePath() + "/retention", Map.of("retention", "10s")).good();
      return tenant;
    }
  }

  private static boolean logsIn(RespConnection client, String name, String password) {
    try {
      return client.call("AUTH", name, password).equals(RespValue.OK);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static RespConnection open() throws IOException {
    return RespConnection.open("127.0.0.1", Deployment.PORTS.base(), TIMEOUT);
  }

  String tablePath() {
    return TestCluster.path(name + "/db0");
  }

  long commandsProcessed() throws IOException {
    try (RespConnection client = connect()) {
      String prefix = "total_commands_processed:";
      return client.call("INFO", "stats").text().lines().filter(line -> line.startsWith(prefix))
          .mapToLong(line -> Long.parseLong(line.substring(prefix.length()))).findFirst().orElseThrow();
    }
  }

  /** Opens a connection and logs in; a refusal is an exception too. */
  RespConnection connect() throws IOException {
    RespConnection client = open();
    try {
      RespValue reply = client.call("AUTH", name, password);
      if (reply.isError()) {
        throw new IOException(reply.toString());
      }
      return client;
    } catch (IOException failure) {
      client.close();
      throw failure;
    }
  }
}
