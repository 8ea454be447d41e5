package io.pika.node.objectstore;

import com.google.protobuf.UnsafeByteOperations;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.ObjectStoreException.Kind;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.retry.RetryMode;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A bucket of S3 or a compatible server. The only class that uses the AWS SDK, whose client is built at the first request. */
final class S3ObjectStore implements ObjectStore {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration SOCKET_TIMEOUT = Duration.ofSeconds(10);
  /** Includes the SDK's retries. */
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
  private static final int MIN_UPLOAD_BYTES_PER_SECOND = 256 << 10;
  private static final int PRECONDITION_FAILED = 412;
  private static final int RANGE_NOT_SATISFIABLE = 416;

  private final S3Location location;
  private final AwsCredentialsProvider credentials;
  private @Nullable S3Client client;
  private boolean closed;

  S3ObjectStore(S3Location location, AwsCredentialsProvider credentials) {
    this.location = location;
    this.credentials = credentials;
  }

  static ObjectStore open(S3Location location) {
    return new S3ObjectStore(location, DefaultCredentialsProvider.builder().build());
  }

  @Override
  public String location() {
    return location.url();
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    Duration timeout = CALL_TIMEOUT.plusSeconds(content.remaining() / MIN_UPLOAD_BYTES_PER_SECOND);
    // MinIO drops the connection after a 412 without announcing it, which would fail a later request.
    PutObjectRequest request = PutObjectRequest.builder().bucket(location.bucket()).key(absolute(key))
        .ifNoneMatch("*")
        .contentMD5(md5(content))
        .overrideConfiguration(call -> call.apiCallTimeout(timeout).putHeader("Connection", "close")).build();
    try {
      client().putObject(request, RequestBody.fromContentProvider(
          () -> UnsafeByteOperations.unsafeWrap(content.duplicate()).newInput(), content.remaining(),
          "application/octet-stream"));
      return true;
    } catch (SdkException | UncheckedIOException e) {
      if (e instanceof S3Exception reply && reply.statusCode() == PRECONDITION_FAILED) {
        return false;
      }
      throw failure("PUT", key, e);
    }
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    try {
      return client().getObjectAsBytes(request -> request.bucket(location.bucket()).key(absolute(key))
          .range("bytes=" + offset + "-" + (offset + length - 1))).asByteArrayUnsafe();
    } catch (SdkException | UncheckedIOException e) {
      if (e instanceof S3Exception reply && reply.statusCode() == RANGE_NOT_SATISFIABLE) {
        return new byte[0];
      }
      throw failure("GET", key, e);
    }
  }

  @Override
  public List<String> list(String prefix) throws ObjectStoreException {
    String absolute = location.prefix() + ObjectKeys.checkPrefix(prefix);
    try {
      return client().listObjectsV2Paginator(request -> request.bucket(location.bucket()).prefix(absolute))
          .contents().stream()
          .map(object -> object.key().substring(location.prefix().length())).filter(ObjectKeys::isValid)
          .sorted().toList();
    } catch (SdkException | UncheckedIOException e) {
      throw failure("LIST", prefix, e);
    }
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    String absolute = location.prefix() + ObjectKeys.checkPrefix(prefix);
    try {
      return client()
          .listObjectsV2Paginator(request -> request.bucket(location.bucket()).prefix(absolute).maxKeys(limit)
              .startAfter(after.isEmpty() ? null : location.prefix() + after))
          .stream().flatMap(page -> page.contents().stream())
          .map(object -> object.key().substring(location.prefix().length())).filter(ObjectKeys::isValid)
          .limit(limit).toList();
    } catch (SdkException | UncheckedIOException e) {
      throw failure("LIST", prefix, e);
    }
  }

  @Override
  public List<String> listDirectories(String prefix) throws ObjectStoreException {
    String absolute = location.prefix() + ObjectKeys.checkPrefix(prefix);
    try {
      return client()
          .listObjectsV2Paginator(
              request -> request.bucket(location.bucket()).prefix(absolute).delimiter("/"))
          .commonPrefixes().stream().map(common -> common.prefix().substring(location.prefix().length()))
          .filter(directory -> ObjectKeys.isValid(directory.substring(0, directory.length() - 1))).sorted()
          .toList();
    } catch (SdkException | UncheckedIOException e) {
      throw failure("LIST", prefix, e);
    }
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    try {
      client().deleteObject(request -> request.bucket(location.bucket()).key(absolute(key)));
    } catch (SdkException | UncheckedIOException e) {
      ObjectStoreException failure = failure("DELETE", key, e);
      if (failure.kind() != Kind.NOT_FOUND) {
        throw failure;
      }
    }
  }

  private String absolute(String key) {
    return location.prefix() + ObjectKeys.checkKey(key);
  }

  /** The one upload checksum that every S3 server verifies. */
  private static String md5(ByteBuffer content) {
    try {
      MessageDigest digest = MessageDigest.getInstance("MD5");
      digest.update(content.duplicate());
      return Base64.getEncoder().encodeToString(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private synchronized S3Client client() throws ObjectStoreException {
    if (closed) {
      throw new ObjectStoreException(Kind.UNAVAILABLE, "object store " + location() + " is closed");
    }
    if (client == null) {
      S3ClientBuilder builder = S3Client.builder().region(region()).credentialsProvider(credentials)
          .httpClientBuilder(
              Apache5HttpClient.builder().connectionTimeout(CONNECT_TIMEOUT).socketTimeout(SOCKET_TIMEOUT))
          .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
          .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
          .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
          .overrideConfiguration(
              calls -> calls.apiCallTimeout(CALL_TIMEOUT).retryStrategy(RetryMode.STANDARD));
      if (location.endpoint() != null) {
        builder.endpointOverride(location.endpoint()).forcePathStyle(true);
      }
      client = builder.build();
    }
    return client;
  }

  private Region region() {
    return location.region().isEmpty()
        ? new AwsRegionProviderChain(new SystemSettingsRegionProvider(), new AwsProfileRegionProvider(),
            () -> Region.US_EAST_1).getRegion()
        : Region.of(location.region());
  }

  private ObjectStoreException failure(String method, String key, RuntimeException e) {
    String request = method + " " + key;
    if (!(e instanceof S3Exception reply)) {
      String message = String.valueOf(e.getMessage()).replaceFirst(" \\(SDK Attempt Count: \\d+\\)", "");
      // The SDK has no exception type for this, and its message fills a screen.
      return message.startsWith("Unable to load credentials")
          ? ObjectStoreException.failed(Kind.MISCONFIGURED, location(),
              "no AWS credentials found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or use a profile or an instance role",
              request)
          : ObjectStoreException.failed(Kind.UNAVAILABLE, location(), message, request);
    }
    String code = reply.awsErrorDetails() == null
        ? ""
        : Objects.toString(reply.awsErrorDetails().errorCode(), "");
    if (code.equals("NoSuchKey")) {
      return ObjectStoreException.notFound(location(), key);
    }
    int status = reply.statusCode();
    boolean temporary = (status >= 500 && status != 501) || status == 408 || status == 409
        || reply.isThrottlingException()
        || Set
            .of("RequestTimeout", "BadDigest", "IncompleteBody", "XMinioAdminBucketQuotaExceeded",
                "QuotaExceeded")
            .contains(code);
    return ObjectStoreException.failed(temporary ? Kind.UNAVAILABLE : Kind.MISCONFIGURED, location(),
        explain(reply, code),
        (request + ": HTTP " + status + " " + code).strip());
  }

  private String explain(S3Exception reply, String code) {
    return switch (code) {
      case "NoSuchBucket" -> "bucket '" + location.bucket() + "' does not exist";
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
        "the credentials were rejected";
      case "XMinioStorageFull", "XMinioAdminBucketQuotaExceeded", "QuotaExceeded" ->
        "it is full; drop a table, shorten a retention or delete a backup";
      case "AccessDenied" -> "access denied; check the credentials and the bucket policy";
      case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
        "the bucket is in another region; set s3-region";
      default -> reply.isThrottlingException() ? "requests are being throttled" : "the request failed";
    };
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (client != null) {
      client.close();
    }
  }
}
