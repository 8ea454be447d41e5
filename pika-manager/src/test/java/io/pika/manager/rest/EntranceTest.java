package io.pika.manager.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.pika.core.tls.PemFiles;
import io.pika.core.tls.ServerIdentity;
import io.pika.manager.jobs.task.NodeChannels;
import io.pika.manager.monitoring.history.Recorder;
import io.pika.manager.rest.access.Standby;
import io.pika.manager.rest.http.Entrance;
import io.pika.testkit.disk.FakeDisk;
import io.pika.testkit.tls.TestCertificate;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The REST port over TLS, and behind a proxy. */
final class EntranceTest {
  @TempDir
  @SuppressWarnings("NullAway.Init") // JUnit
  Path directory;

  private final AtomicLong nanos = new AtomicLong();
  @SuppressWarnings("NullAway.Init") // set up for each test
  private Path certificate;
  @SuppressWarnings("NullAway.Init") // set up for each test
  private Path key;

  @BeforeEach
  void names() {
    certificate = directory.resolve("cert.pem");
    key = directory.resolve("key.pem");
  }

  @Test
  void aNewCertificateIsTakenWithoutARestart() throws Exception {
    TestCertificate old = TestCertificate.of("old", directory);
    TestCertificate renewed = TestCertificate.of("renewed", directory);
    Files.writeString(certificate, old.certificate());
    Files.writeString(key, old.key());
    ServerIdentity identity = ServerIdentity.of(certificate, key, nanos::get);
    Entrance entrance = new Entrance("127.0.0.1", 0, identity.context(), Entrance.Way.DIRECT);
    try (RestServer rest = new RestServer(new RestServer.Options(entrance, "test", 1, RestTestServer.SELF),
        () -> null,
        new Standby(() -> "", List::of, () -> 0),
        new Recorder(new FakeDisk(), () -> null, () -> 0), new NodeChannels("", null), new SecureRandom(),
        () -> 0)) {
      HttpResponse<String> health = health(rest, "https", old, Map.of());
      assertThat(health.statusCode()).isEqualTo(200);
      assertThat(health.headers().firstValue("Strict-Transport-Security")).isPresent();
      assertThatExceptionOfType(IOException.class).isThrownBy(() -> health(rest, "https", renewed, Map.of()));
      assertThatExceptionOfType(IOException.class).isThrownBy(() -> health(rest, "http", old, Map.of()));

      write(certificate, renewed.certificate(), 1);
      nanos.addAndGet(Duration.ofSeconds(6).toNanos());
      assertThat(health(rest, "https", old, Map.of()).statusCode()).as("while the key is not there yet")
          .isEqualTo(200);
      write(key, renewed.key(), 2);
      nanos.addAndGet(Duration.ofSeconds(6).toNanos());
      assertThat(health(rest, "https", renewed, Map.of()).statusCode()).isEqualTo(200);
    }
  }

  /** The file system's clock may be coarser than the test is fast. */
  private static void write(Path file, String text, int hours) throws IOException {
    Files.writeString(file, text);
    Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis() + hours * 3_600_000L));
  }

  @Test
  void filesThatCannotBeUsedAreNamed() throws Exception {
    TestCertificate one = TestCertificate.of("one", directory);
    TestCertificate other = TestCertificate.of("other", directory);
    Files.writeString(certificate, one.certificate());
    Files.writeString(key, other.key());
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> ServerIdentity.of(certificate, key, nanos::get))
        .withMessageContaining("does not match the first certificate");
    Files.writeString(key, "-----BEGIN EC PRIVATE KEY-----\nAAAA\n-----END EC PRIVATE KEY-----\n");
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> ServerIdentity.of(certificate, key, nanos::get))
        .withMessageContaining("openssl pkcs8");
    Files.writeString(certificate, "nonsense");
    assertThatExceptionOfType(IOException.class)
        .isThrownBy(() -> ServerIdentity.of(certificate, key, nanos::get))
        .withMessageContaining("cert.pem");
  }

  @Test
  void onlyAProxyIsBelievedWhomARequestIsFrom() throws Exception {
    TestCertificate unused = TestCertificate.of("unused", directory);
    Map<String, String> said = Map.of("X-Forwarded-For", "10.1.1.1, 203.0.113.9", "X-Forwarded-Proto",
        "https");
    for (Entrance.Way way : Entrance.Way.values()) {
      Entrance entrance = new Entrance("127.0.0.1", 0, null, way);
      try (RestServer rest = new RestServer(new RestServer.Options(entrance, "test", 1, RestTestServer.SELF),
          () -> null,
          new Standby(() -> "", List::of, () -> 0),
          new Recorder(new FakeDisk(), () -> null, () -> 0), new NodeChannels("", null), new SecureRandom(),
          () -> 0)) {
        assertThat(
            health(rest, "http", unused, said).headers().firstValue("Strict-Transport-Security").isPresent())
            .isEqualTo(way == Entrance.Way.PROXY);
      }
    }
  }

  private HttpResponse<String> health(RestServer rest, String scheme, TestCertificate trusted,
      Map<String, String> headers) throws IOException, InterruptedException {
    Path file = Files.writeString(directory.resolve("trusted.pem"), trusted.certificate());
    try (HttpClient http = HttpClient.newBuilder().sslContext(PemFiles.trusting(file)).build()) {
      HttpRequest.Builder request = HttpRequest
          .newBuilder(URI.create(scheme + "://127.0.0.1:" + rest.port() + "/health"));
      headers.forEach(request::header);
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
  }
}
