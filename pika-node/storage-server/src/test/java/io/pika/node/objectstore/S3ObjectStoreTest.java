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
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.core.exception.SdkClientException;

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
        () -> AwsBasicCredentials.create(MinioServer.ACCESS_KEY, secret));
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
        })), Kind.MISCONFIGURED, "no AWS credentials found");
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
