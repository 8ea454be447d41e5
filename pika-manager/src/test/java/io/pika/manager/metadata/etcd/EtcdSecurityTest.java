package io.pika.manager.metadata.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.auth.Permission;
import io.grpc.netty.GrpcSslContexts;
import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Election;
import io.pika.core.meta.MetadataException;
import io.pika.core.meta.MetadataStore;
import io.pika.core.meta.Transaction;
import io.pika.core.meta.Write;
import io.pika.testkit.etcd.EtcdCluster;
import io.pika.testkit.etcd.TestCertificates;
import io.pika.testkit.process.TestCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real etcd that asks for a certificate and for a user who may read and write below one prefix. */
final class EtcdSecurityTest {
  private static final Duration DEADLINE = Duration.ofSeconds(5);
  private static final String PREFIX = "/pika/";
  private static final EtcdOptions.Login MANAGER = new EtcdOptions.Login("manager", "secret");

  @TempDir static Path directory;
  private static @Nullable EtcdCluster etcd;
  private static TestCertificates ours;

  @BeforeAll
  static void startEtcd() throws Exception {
    assumeTrue(EtcdCluster.program().isPresent(), "etcd is not installed (Debian: etcd-server)");
    ours = TestCertificates.make(directory, "ours");
    etcd = EtcdCluster.start(directory, 1, ours);
    try (Client client = Client.builder().endpoints(endpoint()).sslContext(GrpcSslContexts.forClient()
        .trustManager(ours.authority().toFile())
        .keyManager(ours.certificate().toFile(), ours.key().toFile()).build()).build()) {
      Auth auth = client.getAuthClient();
      auth.userAdd(bytes("root"), bytes("root")).get(10, TimeUnit.SECONDS);
      auth.userGrantRole(bytes("root"), bytes("root")).get(10, TimeUnit.SECONDS);
      auth.roleAdd(bytes("pika")).get(10, TimeUnit.SECONDS);
      // Up to the key behind the prefix, as etcdctl role grant-permission --prefix does.
      auth.roleGrantPermission(bytes("pika"), bytes(PREFIX), bytes("/pika0"), Permission.Type.READWRITE)
          .get(10, TimeUnit.SECONDS);
      auth.userAdd(bytes("manager"), bytes("secret")).get(10, TimeUnit.SECONDS);
      auth.userGrantRole(bytes("manager"), bytes("pika")).get(10, TimeUnit.SECONDS);
      auth.authEnable().get(10, TimeUnit.SECONDS);
    }
  }

  @AfterAll
  static void stopEtcd() {
    if (etcd != null) {
      etcd.close();
    }
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private static String endpoint() {
    return etcd == null ? "https://127.0.0.1:1" : etcd.endpoints();
  }

  private static MetadataStore open(EtcdOptions.@Nullable Login login, TestCertificates known, String prefix)
      throws Exception {
    return EtcdMetadataStore.open(new EtcdOptions(List.of(endpoint()), prefix, login,
        new EtcdOptions.Tls(known.authority(), ours.certificate(), ours.key()), DEADLINE));
  }

  private static void write(MetadataStore store, String value) {
    store.commit(new Transaction(List.of(), List.of(new Write.Put(Bytes.of("k"), Bytes.of(value)))));
  }

  private static void assertRefused(MetadataStore store, String why) {
    assertThatExceptionOfType(MetadataException.class).isThrownBy(() -> write(store, "x"))
        .withMessageContaining(why);
  }

  @Test
  void aUserWithACertificateDoesAllThatAManagerNeedsAndGoesOnAfterARestart() throws Exception {
    try (MetadataStore store = open(MANAGER, ours, PREFIX)) {
      write(store, "1");
      new Election(store, "election").campaign(store.grant(Duration.ofMinutes(1)), Bytes.of("one"));
      assertThat(etcd).isNotNull();
      EtcdCluster.Member member = etcd.members().getFirst();
      member.kill();
      member.start();
      // A restarted etcd does not know the tokens that it gave before.
      TestCluster.await("a write", Duration.ofSeconds(30), () -> {
        try {
          write(store, "2");
          return true;
        } catch (MetadataException notYet) {
          return false;
        }
      });
      assertThat(store.get(Bytes.of("k")).orElseThrow().value()).isEqualTo(Bytes.of("2"));
    }
  }

  @Test
  void whoIsNotPermittedIsToldSo() throws Exception {
    try (MetadataStore elsewhere = open(MANAGER, ours, "/other/")) {
      assertRefused(elsewhere, "permission denied");
    }
    try (MetadataStore wrong = open(new EtcdOptions.Login("manager", "wrong"), ours, PREFIX)) {
      assertRefused(wrong, "authentication failed");
    }
  }

  @Test
  void anEtcdOfAnotherAuthorityIsNotTrusted() throws Exception {
    try (MetadataStore store = open(MANAGER, TestCertificates.make(directory, "others"), PREFIX)) {
      assertRefused(store, "etcd");
      assertThatExceptionOfType(MetadataException.class).isThrownBy(() -> store.get(Bytes.of("k")));
    }
  }
}
