package io.pika.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pika.core.settings.Settings;
import io.pika.node.settings.NodeSettings;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeSettingsTest {
  private static final String DEFAULTS = """
      dir: data
      name:
      roles: data
      bind: 127.0.0.1
      port: 9221
      tls-port: 0
      tls-bind:
      http-port: 0
      https-port: 0
      sentinel-port: 0
      sentinel-tls-port: 0
      sentinel-masters: mymaster
      tenant-domain:
      proxy-protocol-from:
      region-secret-file:
      region-ca-file:
      tls-cert-file:
      tls-key-file:
      peer-bind: 127.0.0.1
      peer-port: 19221
      service-port: 29221
      raft-port: 28221
      admin-bind: 127.0.0.1
      admin-port: 8221
      advertise-host:
      announce-host:
      announce-port: 0
      announce-tls-port: 0
      announce-http-url:
      zone:
      host-label:
      revision:
      manager: 127.0.0.1:9301
      manager-ca-file:
      cluster-secret-file:
      compute-ticket-file:
      cluster-cert-file:
      cluster-key-file:
      cluster-ca-file:
      admin-token-file:
      require-password: no
      implicit-tenant:
      allowed-hosts:
      maxclients: 10000
      connection-rate-limit: 0
      timeout: 0
      tcp-keepalive: 300
      tcp-backlog: 511
      io-threads: 0
      io-uring: yes
      long-command-threads: 0
      long-command-queue: 256
      proto-max-bulk-len: 512mb
      client-query-buffer-limit: 1gb
      client-output-buffer-limit: normal 1gb 256mb 60 pubsub 32mb 8mb 60
      maxmemory-clients: 0
      long-reply-bytes: 1mb
      long-reply-timeout: 1m
      request-timeout: 5s
      broadcast-timeout: 500ms
      fsync: everysec
      acks-timeout: 3s
      repl-log-size: 256mb
      repl-copy-rate: 64mb
      repl-copy-latency: 5ms
      repl-compare-rate: 8mb
      background-latency: 1ms
      background-min-cpu: 5
      object-store:
      s3-endpoint:
      s3-region:
      s3-ca-file:
      s3-single-writer: no
      upload-interval: 10s
      small-upload-interval: 5m
      history-ratio: 10
      history-allowance: 1gb
      storage-cache: 2gb
      cache-directory-store: auto
      compute-cache: 1gb
      vector-cache: 0
      wal-table-limit: 256mb
      wake-timeout: 30s
      metering: yes
      throttle-max-delay: 1s
      unit-millicores: 250
      unit-cache: 64mb
      host-units: 0
      compute-rehearsal: 10s
      shutdown-timeout: 20s
      shutdown-delay: 0
      memory: 1536mb
      notify-keyspace-events:
      lua-time-limit: 5000
      lua-memory-limit: 64mb
      slowlog-log-slower-than: 10000
      slowlog-max-len: 128
      loglevel: notice
      log-format: text""";

  @Test
  void defaultsAreThese() {
    Settings settings = Settings.of(NodeSettings.SPEC);
    String defaults = NodeSettings.SPEC.rows().stream()
        .map(row -> (row.name() + ": " + settings.text(row)).strip()).collect(Collectors.joining("\n"));
    assertThat(defaults).isEqualTo(DEFAULTS);
  }

  @Test
  void nothingListensBeyondThisMachineWithoutCredentials() {
    for (String setting : new String[]{"bind", "peer-bind", "admin-bind"}) {
      assertRefused(ExitCode.USAGE, setting + " 0.0.0.0 is reachable from other machines",
          setting + "=0.0.0.0");
    }
  }

  @Test
  void computeNodeRefusesTheClusterSecret(@TempDir Path directory) throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "the-secret-of-the-cluster");
    for (String setting : List.of("cluster-secret-file", "compute-ticket-file")) {
      assertThatThrownBy(
          () -> Secrets.read(Settings.of(NodeSettings.SPEC, "roles=compute", setting + "=" + secret)))
          .isInstanceOf(StartException.class).hasMessageContaining("compute-ticket-file");
    }
  }

  @Test
  void anAddressThatOthersCannotUseIsNotAdvertised() throws Exception {
    Settings settings = Settings.of(NodeSettings.SPEC, "bind=0.0.0.0", "require-password=yes", "port=0",
        "peer-port=0",
        "admin-port=0");
    Listeners listeners = Listeners.of(settings);
    assertThatThrownBy(() -> listeners.advertisedHost(settings)).hasMessageContaining("advertise-host");
  }

  @Test
  void aPortInUseIsNamedWithItsSetting() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      for (String setting : new String[]{"port", "peer-port", "admin-port"}) {
        String[] ports = {"port=0", "peer-port=0", "admin-port=0", setting + "=" + taken.getLocalPort()};
        assertRefused(ExitCode.ADDRESS, "set " + setting + " to another port", ports);
      }
    }
  }

  private static void assertRefused(int exitCode, String words, String... assignments) {
    Settings settings = Settings.of(NodeSettings.SPEC, assignments);
    assertThatThrownBy(() -> Listeners.of(settings)).isInstanceOfSatisfying(StartException.class,
        refused -> assertThat(refused.exitCode()).isEqualTo(exitCode)).hasMessageContaining(words);
  }

  @Test
  void bindTakesAListAndListensOnceOnEachAddress(@TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("node.yaml"),
        "bind: [127.0.0.1, localhost]\nport: 0\npeer-port: 0\nadmin-port: 0\n");
    Settings settings = Settings.load(NodeSettings.SPEC, file, List.of());
    assertThat(Listeners.of(settings).clients()).extracting(each -> each.getAddress().getHostAddress())
        .containsExactly("127.0.0.1");
  }
}
