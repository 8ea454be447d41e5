package io.pika.tests.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.pika.cli.local.ClusterDir;
import io.pika.cli.local.Ports;
import io.pika.testkit.process.AdminApi;
import io.pika.testkit.process.ServerlessCluster;
import io.pika.testkit.process.TestCluster;
import io.pika.testkit.wire.RespConnection;
import io.pika.testkit.wire.RespValue;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A standalone server that the README's first line has started.
 *
 * @param readme the README's remaining lines
 */
record StandaloneServer(Launcher pika, int port, AdminApi api, Walkthrough readme) {
  /** Takes the first free ports from {@code firstPort} on. */
  static StandaloneServer start(Path temporary, int firstPort) throws Exception {
    Launcher checkout = Launcher.ofCheckout(temporary, Map.of());
    Launcher pika = Boolean.getBoolean("pika.full") ? checkout : checkout.with(Launcher.SHORT_LIVED);
    int port = Launcher.freeBase(firstPort);
    Files.createSymbolicLink(temporary.resolve("pika"), pika.script());
    Walkthrough readme = new Walkthrough("README.md", pika, port);
    readme.runThrough("up --standalone");
    AdminApi api = new AdminApi(URI.create("http://127.0.0.1:" + new Ports(port).managerRest()),
        Files.readString(new ClusterDir(pika.dir()).adminToken()).strip());
    return new StandaloneServer(pika, port, api, readme);
  }

  void createTenant(String name) {
    api.post("/tenants", Map.of("name", name, "password", TestCluster.passwordOf(name))).good();
  }

  /** Logs in as {@code acme} or {@code acme/shop}. */
  RespConnection connect(String login) throws IOException {
    RespConnection client = RespConnection.open("127.0.0.1", port, ServerlessCluster.TIMEOUT);
    assertThat(client.call("AUTH", login, TestCluster.passwordOf(login.split("/", -1)[0])))
        .isEqualTo(RespValue.OK);
    return client;
  }

  void stop() throws Exception {
    api.close();
    pika.run("down", "--purge", "--yes", "--kill");
  }
}
