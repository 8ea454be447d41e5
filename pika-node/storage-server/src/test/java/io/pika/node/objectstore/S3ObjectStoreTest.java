package io.pika.node.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.pika.node.storage.ObjectStoreException.Kind;
import io.pika.testkit.s3.MinioServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.LifecycleRule;

@EnabledIf(value = "minioIsInstalled", disabledReason = "minio is not installed")
class S3ObjectStoreTest extends ObjectStoreContract {
  private static MinioServer minio;

  static boolean minioIsInstalled() {
    return MinioServer.program().isPresent();
  }

  @BeforeAll
  static void startMinio(@TempDir Path directory) {
    System.setProperty("aws.disableEc2Metadata", "true");
    minio = MinioServer.start(directory);
    minio.createBucket("pika");
  }

  @AfterAll
  static void stopMinio() {
    minio.close();
  }

  @Override
  ObjectStore openEmpty() {
    return open("s3://pika/" + UUID.randomUUID(), minio.endpoint(), MinioServer.SECRET_KEY);
  }

  private static ObjectStore open(String location, String endpoint, String secret) {
    return new S3ObjectStore(S3Location.parse(location, endpoint, MinioServer.REGION),
        () -> AwsBasicCredentials.create(MinioServer.ACCESS_KEY, secret), null);
  }

  @Test
  void wrongBucketIsNeitherEmptyNorAMissingObject() {
    assertFails(open("s3://absent", minio.endpoint(), MinioServer.SECRET_KEY), Kind.MISCONFIGURED,
        "bucket 'absent' does not exist");
  }

  @Test
  void wrongAndMissingCredentialsAreNamed() {
    assertFails(open("s3://pika", minio.endpoint(), "wrong"), Kind.MISCONFIGURED,
        "credentials were rejected");
    assertFails(new S3ObjectStore(S3Location.parse("s3://pika", minio.endpoint(), ""),
        AwsCredentialsProviderChain.of(() -> {
          throw SdkClientException.create("not set");
        }), null), Kind.MISCONFIGURED, "no AWS credentials found");
  }

  @Test
  void recoversAfterAnOutage() throws Exception {
    try (ObjectStore store = openEmpty()) {
      store.putIfAbsent("a", text("x"));
      minio.stop();
      try {
        assertFails(openEmpty(), Kind.UNAVAILABLE, "is unavailable");
      } finally {
        minio.restart();
      }
      assertThat(store.get("a", 0, 1)).asString().isEqualTo("x");
    }
  }

  @Test
  void throttlingIsTemporary() throws Exception {
    HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/",
        exchange -> {
          byte[] body = "<Error><Code>SlowDown</Code></Error>".getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(503, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try (ObjectStore store = open("s3://pika", "http://127.0.0.1:" + server.getAddress().getPort(), "any")) {
      assertThatThrownBy(() -> store.get("a", 0, 1)).hasMessageContaining("throttled")
          .hasFieldOrPropertyWithValue("kind", Kind.UNAVAILABLE);
    } finally {
      server.stop(0);
    }
  }

  @Test
  void aBatchDeletesItsObjectsAndIgnoresMissingOnes() throws Exception {
    try (ObjectStore store = openEmpty()) {
      for (String key : List.of("a/1", "a/2 <&>", "a/3")) {
        store.putIfAbsent(key, text("x"));
      }
      store.deleteAll(List.of("a/1", "a/2 <&>", "a/missing"));
      assertThat(store.list("a/")).containsExactly("a/3");
    }
  }

  @Test
  void conflictsDoNotFailLaterRequests() throws Exception {
    try (ObjectStore store = openEmpty()) {
      for (int i = 0; i < 20; i++) {
        assertThat(store.putIfAbsent("a", text("x".repeat(i * 20_000 + 1)))).isEqualTo(i == 0);
      }
      assertThat(store.get("a", 0, 2)).hasSize(1);
    }
  }

  @Test
  void aVersionedBucketWarnsUntilARuleRemovesWhatIsDeleted() throws Exception {
    S3Location location = S3Location.parse("s3://versioned/pika", minio.endpoint(), MinioServer.REGION);
    AwsCredentialsProvider keys = () -> AwsBasicCredentials.create(MinioServer.ACCESS_KEY,
        MinioServer.SECRET_KEY);
    try (S3Client admin = S3Clients.open(location, keys, null);
        ObjectStore store = new S3ObjectStore(location, keys, null)) {
      admin.createBucket(request -> request.bucket("versioned"));
      store.putIfAbsent("a", text("x"));
      assertThat(store.warning()).isEmpty();

      admin.putBucketVersioning(request -> request.bucket("versioned")
          .versioningConfiguration(versioning -> versioning.status("Enabled")));
      store.putIfAbsent("b", text("x"));
      assertThat(store.warning()).contains("no lifecycle rule");

      LifecycleRule rule = LifecycleRule.builder().id("pika").status("Enabled")
          .filter(filter -> filter.prefix("pika/"))
          .noncurrentVersionExpiration(versions -> versions.noncurrentDays(1))
          .expiration(markers -> markers.expiredObjectDeleteMarker(true)).build();
      admin.putBucketLifecycleConfiguration(
          request -> request.bucket("versioned").lifecycleConfiguration(rules -> rules.rules(rule)));
      assertThat(store.warning()).isEmpty();
    }
  }

  private static void assertFails(ObjectStore store, Kind kind, String cause) {
    try (store) {
      for (Callable<?> request : List.<Callable<?>>of(() -> store.get("a", 0, 1), () -> store.list("a/"),
          () -> store.putIfAbsent("a", text("x")))) {
        assertThatThrownBy(request::call).hasMessageContaining(cause).hasFieldOrPropertyWithValue("kind",
            kind);
      }
    }
  }
}
