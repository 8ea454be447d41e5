package io.pika.node.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.pika.core.tls.ServerIdentity;
import io.pika.node.storage.ObjectStoreException.Kind;
import io.pika.testkit.tls.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/** What the S3 client sends, and makes of the replies that Amazon documents, against a scripted server on loopback. */
class S3RequestsTest {
  private static final AwsCredentialsProvider KEYS = () -> AwsBasicCredentials.create("key", "secret");
  private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(),
      0);

  @TempDir Path directory;
  private final List<HttpExchange> requests = new CopyOnWriteArrayList<>();
  private final List<HttpServer> servers = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  private S3Location serve(HttpServer server, HttpHandler handler) {
    servers.add(server);
    server.createContext("/", exchange -> {
      exchange.getRequestBody().readAllBytes();
      requests.add(exchange);
      handler.handle(exchange);
    });
    server.start();
    return S3Location.parse("s3://pika",
        (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + server.getAddress().getPort(),
        "us-east-1");
  }

  private ObjectStore open(HttpHandler handler) throws IOException {
    return new S3ObjectStore(serve(HttpServer.create(ANY_PORT, 0), handler), KEYS, null);
  }

  private ObjectStore open(S3Provider provider, HttpHandler handler) throws IOException {
    S3Location local = serve(HttpServer.create(ANY_PORT, 0), handler);
    return new S3ObjectStore(
        new S3Location(local.bucket(), "", local.endpoint(), local.region(), provider, true), KEYS, null);
  }

  private static void reply(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.getResponseHeaders().add("x-amz-request-id", "4442587FB7D0A2F9");
      exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
      exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
  }

  @Test
  void putsShareAConnection() throws Exception {
    try (ObjectStore store = open(exchange -> reply(exchange, 200, ""))) {
      for (int i = 0; i < 5; i++) {
        store.putIfAbsent("key" + i, ByteBuffer.allocate(100));
      }
    }
    assertThat(requests).hasSize(5).extracting(HttpExchange::getRemoteAddress)
        .containsOnly(requests.getFirst().getRemoteAddress());
  }

  @Test
  void eachProviderGetsItsOwnCreateOnlyHeader() throws Exception {
    assertCreatesOnce(S3Provider.STANDARD, "If-None-Match", "*", 412, "PreconditionFailed");
    assertCreatesOnce(S3Provider.ALIBABA, "x-oss-forbid-overwrite", "true", 409, "FileAlreadyExists");
    assertCreatesOnce(S3Provider.TENCENT, "x-cos-forbid-overwrite", "true", 409, "FileAlreadyExists");
    assertCreatesOnce(S3Provider.GOOGLE, "x-goog-if-generation-match", "0", 412, "PreconditionFailed");
    assertThat(requests.getLast().getRequestHeaders().keySet()).noneMatch(name -> name.startsWith("X-amz-"));
    assertThat(requests.getLast().getRequestHeaders().getFirst("Authorization"))
        .startsWith("GOOG4-HMAC-SHA256 ");
  }

  private void assertCreatesOnce(S3Provider provider, String header, String value, int status, String code)
      throws Exception {
    requests.clear();
    try (ObjectStore store = open(provider, exchange -> {
      boolean exists = requests.size() > 1;
      reply(exchange, exists ? status : 200, exists ? "<Error><Code>" + code + "</Code></Error>" : "");
    })) {
      assertThat(store.putIfAbsent("a", ByteBuffer.allocate(3))).isTrue();
      assertThat(store.putIfAbsent("a", ByteBuffer.allocate(3))).isFalse();
    }
    assertThat(requests).hasSize(2).extracting(HttpExchange::getRequestHeaders).allSatisfy(headers -> {
      assertThat(headers.getFirst(header)).isEqualTo(value);
      assertThat(headers.getFirst("Content-Length")).isEqualTo("3");
      assertThat(headers.containsKey("If-None-Match")).isEqualTo(provider == S3Provider.STANDARD);
    });
  }

  @Test
  void anotherConflictDoesNotMeanThatTheKeyExists() throws Exception {
    try (ObjectStore store = open(
        exchange -> reply(exchange, 409, "<Error><Code>ConditionalRequestConflict</Code></Error>"))) {
      assertThatThrownBy(() -> store.putIfAbsent("a", ByteBuffer.allocate(1)))
          .hasFieldOrPropertyWithValue("kind", Kind.UNAVAILABLE);
    }
  }

  @Test
  void googleGetsAmazonsSignatureOnOtherRequests() throws Exception {
    try (ObjectStore store = open(S3Provider.GOOGLE, exchange -> reply(exchange, 206, "x"))) {
      assertThat(store.get("a", 0, 1)).asString().isEqualTo("x");
    }
    assertThat(requests.getFirst().getRequestHeaders().getFirst("Authorization"))
        .startsWith("AWS4-HMAC-SHA256 ");
  }

  /** The expected value is from {@code curl --aws-sigv4 goog:goog:auto:storage}. */
  @Test
  void googlesSignatureIsTheOneThatCurlComputes() {
    SdkHttpRequest request = SdkHttpRequest.builder().method(SdkHttpMethod.PUT).protocol("http")
        .host("127.0.0.1").port(18765)
        .encodedPath("/pika/a/b").putHeader("Content-MD5", "1B2M2Y8AsgTpgAmY7PhCfg==")
        .putHeader("x-goog-if-generation-match", "0").build();
    assertThat(GoogleSigner.sign(request, KEYS.resolveCredentials(), "20270105T205603Z")
        .firstMatchingHeader("Authorization")).hasValue(
            "GOOG4-HMAC-SHA256 Credential=key/20270105/auto/storage/goog4_request, "
                + "SignedHeaders=content-md5;host;x-goog-content-sha256;x-goog-date;x-goog-if-generation-match, "
                + "Signature=bd8711439f7546ab3d9df28235076af868c497a9c1cafc568ab7ef928a675633");
  }

  @Test
  void aVersionIdFromABucketWithoutVersioningIsNoReasonToWarn() throws Exception {
    try (ObjectStore store = open(exchange -> {
      exchange.getResponseHeaders().add("x-amz-version-id", "7e6b1f0c2a9d4e38");
      reply(exchange, 200, exchange.getRequestMethod().equals("PUT") ? "" : "<VersioningConfiguration/>");
    })) {
      store.putIfAbsent("a", ByteBuffer.allocate(1));
      assertThat(store.warning()).isEmpty();
      assertThat(store.warning()).isEmpty();
    }
    assertThat(requests).hasSize(2);
  }

  @Test
  void aStalledGetIsRepeated() throws Exception {
    try (ObjectStore store = open(exchange -> {
      if (requests.size() > 1) {
        reply(exchange, 206, "x");
      }
    })) {
      assertThat(store.get("a", 0, 1)).asString().isEqualTo("x");
    }
    // The SDK's own retry would come after the socket's timeout, and count as its second attempt.
    assertThat(requests.getLast().getRequestHeaders().getFirst("amz-sdk-request")).startsWith("attempt=1");
  }

  @Test
  void deletesAreBatchedUnlessTheServerCannot() throws Exception {
    try (ObjectStore store = open(
        exchange -> reply(exchange, requests.size() == 2 ? 501 : 200, "<DeleteResult/>"))) {
      for (int i = 0; i < 3; i++) {
        store.deleteAll(List.of("a", "b"));
      }
    }
    assertThat(requests).extracting(HttpExchange::getRequestMethod).containsExactly("POST", "POST", "DELETE",
        "DELETE", "DELETE", "DELETE");
    assertThat(requests.getFirst().getRequestHeaders().getFirst("Content-MD5")).isNotEmpty();
  }

  @Test
  void aBatchHasAtMostAThousandKeys() throws Exception {
    try (ObjectStore store = open(exchange -> reply(exchange, 200, "<DeleteResult/>"))) {
      store.deleteAll(IntStream.range(0, 1000).mapToObj(i -> "key" + i).toList());
      assertThat(requests).hasSize(1);
      store.deleteAll(IntStream.range(0, 1001).mapToObj(i -> "key" + i).toList());
    }
    assertThat(requests).extracting(HttpExchange::getRequestMethod).containsExactly("POST", "POST", "DELETE");
  }

  @Test
  void onlyTheKeysThatABatchFailedToDeleteAreRepeatedAndNamed() throws Exception {
    String denied = "<Error><Key>b</Key><Code>AccessDenied</Code></Error>";
    try (ObjectStore store = open(exchange -> {
      boolean batch = exchange.getRequestMethod().equals("POST");
      reply(exchange, batch ? 200 : 403, batch ? "<DeleteResult>" + denied + "</DeleteResult>" : denied);
    })) {
      assertThatThrownBy(() -> store.deleteAll(List.of("a", "b", "c"))).hasMessageContaining("DELETE b");
    }
    assertThat(requests).hasSize(2);
  }

  @Test
  void aMissingKmsPermissionIsNamedWithTheRequestId() throws Exception {
    try (ObjectStore store = open(exchange -> reply(exchange, 403,
        "<Error><Code>AccessDenied</Code><Message>User is not authorized to perform:\nkms:GenerateDataKey</Message></Error>"))) {
      assertThatThrownBy(() -> store.putIfAbsent("a", ByteBuffer.allocate(1)))
          .hasMessageContainingAll("perform: kms:GenerateDataKey", "request id 4442587FB7D0A2F9")
          .hasMessageNotContaining("bucket policy");
    }
  }

  @Test
  void aRefusedWebIdentityIsNamed() throws Exception {
    S3Location location = serve(HttpServer.create(ANY_PORT, 0), exchange -> reply(exchange, 403,
        "<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized to perform sts:AssumeRoleWithWebIdentity</Message></Error></ErrorResponse>"));
    Map<String, String> properties = Map.of("aws.webIdentityTokenFile",
        Files.writeString(directory.resolve("token"), "a.b.c").toString(),
        "aws.roleArn", "arn:aws:iam::111122223333:role/pika", "aws.region", "us-east-1", "aws.endpointUrlSts",
        String.valueOf(location.endpoint()));
    System.setProperty("aws.disableEc2Metadata", "true");
    properties.forEach(System::setProperty);
    try (ObjectStore store = new S3ObjectStore(location, S3Clients.credentials(), null)) {
      assertThatThrownBy(() -> store.get("a", 0, 1))
          .hasMessageContainingAll("role could not be assumed", "sts:AssumeRoleWithWebIdentity")
          .hasFieldOrPropertyWithValue("kind", Kind.MISCONFIGURED);
    } finally {
      properties.keySet().forEach(System::clearProperty);
    }
  }

  @Test
  void aPrivateCaNeedsItsFile() throws Exception {
    Path certificate = TestCertificate.of("s3", directory).save(directory, "s3");
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(new KeyManager[]{ServerIdentity.of(certificate, directory.resolve("s3.key"), System::nanoTime)},
        null, null);
    HttpsServer secured = HttpsServer.create(ANY_PORT, 0);
    secured.setHttpsConfigurator(new HttpsConfigurator(tls));
    S3Location location = serve(secured, exchange -> reply(exchange, 206, "x"));

    try (ObjectStore without = new S3ObjectStore(location, KEYS, null);
        ObjectStore with = new S3ObjectStore(location, KEYS, S3Clients.trust(certificate))) {
      assertThatThrownBy(() -> without.get("a", 0, 1)).hasMessageContaining("s3-ca-file");
      assertThat(with.get("a", 0, 1)).hasSize(1);
    }
    assertThatThrownBy(() -> S3Clients.trust(directory.resolve("absent"))).hasMessageContaining("s3-ca-file");
  }
}
