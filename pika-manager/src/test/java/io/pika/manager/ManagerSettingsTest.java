package io.pika.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.pika.core.settings.Setting;
import io.pika.core.settings.Settings;
import io.pika.manager.metadata.etcd.EtcdOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ManagerSettingsTest {
  @TempDir Path directory;

  @Test
  void theseAreTheDefaults() {
    Settings settings = Settings.of(ManagerSettings.SPEC);
    Map<String, String> defaults = new TreeMap<>();
    for (Setting<?> row : ManagerSettings.SPEC.rows()) {
      defaults.put(row.name(), settings.text(row));
    }
    assertThat(defaults).isEqualTo(new TreeMap<>(Map.ofEntries(Map.entry("dir", "data/manager"),
        Map.entry("bind", "127.0.0.1"), Map.entry("port", "9300"), Map.entry("rpc-port", "9301"),
        Map.entry("cluster-secret-file", ""), Map.entry("master-key-file", ""),
        Map.entry("allow-plain-http", "no"),
        Map.entry("default-table", "no"), Map.entry("tls-cert-file", ""), Map.entry("tls-key-file", ""),
        Map.entry("cluster-cert-file", ""), Map.entry("cluster-key-file", ""),
        Map.entry("cluster-ca-file", ""),
        Map.entry("behind-proxy", "no"),
        Map.entry("allowed-hosts", ""),
        Map.entry("min-nodes", "1"), Map.entry("heartbeat-interval", "500ms"),
        Map.entry("failover-after", "2s"), Map.entry("balance-interval", "10s"),
        Map.entry("node-lease", "6s"),
        Map.entry("node-dead-after", "30s"), Map.entry("election-lease", "5s"),
        Map.entry("store", "embedded"),
        Map.entry("advertise-url", ""), Map.entry("etcd-endpoints", "http://127.0.0.1:2379"),
        Map.entry("etcd-prefix", "/pika/"), Map.entry("etcd-user", ""), Map.entry("etcd-password-file", ""),
        Map.entry("etcd-ca-file", ""), Map.entry("etcd-cert-file", ""), Map.entry("etcd-key-file", ""),
        Map.entry("etcd-timeout", "2s"), Map.entry("etcd-compaction", "auto"),
        Map.entry("log-format", "text"),
        Map.entry("grafana-url", ""), Map.entry("price-currency", "USD"), Map.entry("oidc-issuer", ""),
        Map.entry("oidc-client-id", ""),
        Map.entry("oidc-client-secret-file", ""), Map.entry("oidc-console-url", ""),
        Map.entry("oidc-scopes", "openid profile email"),
        Map.entry("oidc-roles-claim", "groups"), Map.entry("oidc-role-map", ""), Map.entry("pool-size", "2"),
        Map.entry("max-pool-size", "0"),
        Map.entry("autoscale-window", "5m"),
        Map.entry("max-compute-nodes", "16"),
        Map.entry("default-compute", "auto"), Map.entry("shared-node-tenants", "1000"),
        Map.entry("promote-units", "1"), Map.entry("promote-after", "30s"), Map.entry("demote-after", "10m"),
        Map.entry("wal-allow-same-machine", "no"), Map.entry("standby-interval", "1m"),
        Map.entry("price-million-store-writes", "5.00"), Map.entry("price-million-store-reads", "0.40"),
        Map.entry("wal-groups", "2"), Map.entry("wal-mode", "raft"), Map.entry("compute-timeout", "1500ms"),
        Map.entry("usage-interval", "10s"), Map.entry("usage-retention", "35d"),
        Map.entry("baseline-request-units", "100"), Map.entry("max-table-size", "10tb"),
        Map.entry("price-million-request-units", "0.20"),
        Map.entry("price-compute-hour", "0.10"), Map.entry("price-stored-gb-month", "0.25"),
        Map.entry("price-egress-gb", "0.05"),
        Map.entry("kubernetes-url", ""), Map.entry("kubernetes-token-file", ""),
        Map.entry("kubernetes-ca-file", ""), Map.entry("kubernetes-namespace", "default"),
        Map.entry("kubernetes-release", "pika"), Map.entry("min-gateways", "2"),
        Map.entry("max-gateways", "8"), Map.entry("gateway-target-connections", "5000"),
        Map.entry("gateway-target-commands", "50000"), Map.entry("gateway-scale-down-delay", "10m"),
        Map.entry("provisioner", "none"), Map.entry("provisioner-dir", "data/pool"),
        Map.entry("provisioner-command-file", ""))));
  }

  @Test
  void theCommentedFileNamesEverySettingWithItsDefault() throws Exception {
    Settings settings = Settings.load(ManagerSettings.SPEC, Path.of("../etc/pika-manager.yaml"),
        List.of());
    for (Setting<?> row : ManagerSettings.SPEC.rows()) {
      assertThat(settings.origin(row)).as(row.name()).contains("pika-manager.yaml");
      assertThat(settings.text(row)).as(row.name()).isEqualTo(Settings.of(ManagerSettings.SPEC).text(row));
    }
  }

  @Test
  void beyondLoopbackItTakesASecretAndAWordAboutPlainHttp() throws Exception {
    String secret = "cluster-secret-file="
        + Files.writeString(directory.resolve("secret"), "0123456789abcdef\n");
    assertThatExceptionOfType(UnsafeSettings.class)
        .isThrownBy(() -> Exposure.address(of("bind=0.0.0.0")))
        .withMessageContaining("cluster-secret-file");
    assertThatExceptionOfType(UnsafeSettings.class)
        .isThrownBy(() -> Exposure.address(of("bind=0.0.0.0", secret)))
        .withMessageContaining("allow-plain-http");
    assertThatCode(() -> Exposure.address(of("bind=0.0.0.0", secret, "allow-plain-http=yes")))
        .doesNotThrowAnyException();
    assertThatCode(() -> Exposure.address(of())).doesNotThrowAnyException();
    assertThat(Exposure.secret(of(secret))).isEqualTo("0123456789abcdef");
    String weak = "cluster-secret-file=" + Files.writeString(directory.resolve("weak"), "short");
    assertThatExceptionOfType(UnsafeSettings.class).isThrownBy(() -> Exposure.secret(of(weak)))
        .withMessageContaining("at least 16");
  }

  @Test
  void whatEtcdNeedsIsSaid() throws Exception {
    assertThatExceptionOfType(IllegalArgumentException.class)
        .isThrownBy(() -> of("etcd-endpoints=http://a:2379,https://b:2379"));
    assertThatExceptionOfType(UnsafeSettings.class)
        .isThrownBy(() -> MetadataStores.etcd(of("etcd-endpoints=https://a:2379"), Duration.ofSeconds(1)))
        .withMessageContaining("etcd-ca-file");
    assertThatExceptionOfType(UnsafeSettings.class)
        .isThrownBy(() -> MetadataStores.etcd(of("etcd-user=pika"), Duration.ofSeconds(1)))
        .withMessageContaining("etcd-password-file");
    String password = "etcd-password-file=" + Files.writeString(directory.resolve("password"), "word\n");
    assertThatExceptionOfType(UnsafeSettings.class)
        .isThrownBy(() -> MetadataStores
            .etcd(of("etcd-user=pika", password, "etcd-endpoints=http://198.51.100.1:2379"),
                Duration.ofSeconds(1)))
        .withMessageContaining("unencrypted");
    assertThat(MetadataStores.etcd(of("etcd-user=pika", password), Duration.ofSeconds(1)).login())
        .isEqualTo(new EtcdOptions.Login("pika", "word"));
  }

  private static Settings of(String... assignments) {
    return Settings.of(ManagerSettings.SPEC, assignments);
  }
}
