package io.pika.node.objectstore;

import com.google.protobuf.UnsafeByteOperations;
import io.pika.core.time.TimeoutClock;
import io.pika.node.storage.ObjectStoreException;
import io.pika.node.storage.ObjectStoreException.Kind;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** A bucket of S3 or a compatible server. The SDK's client is built at the first request. */
final class S3ObjectStore implements ObjectStore {
  private static final int MIN_UPLOAD_BYTES_PER_SECOND = 256 << 10;
  /** Leaves time for a second attempt before a compute node turns to another storage server. */
  private static final long MIN_STALL_MS = 750;
  private static final int STALL_BYTES_PER_MS = 4 << 10;
  private static final int MAX_DELETE_KEYS = 1000;
  private static final int RANGE_NOT_SATISFIABLE = 416;

  private final S3Location location;
  private final AwsCredentialsProvider credentials;
  private final @Nullable TrustManager trust;
  private final S3Errors errors;
  /** A moving average of the reads' durations. A lost update does no harm. */
  private volatile long usualReadMs;
  private volatile boolean versioned;
  private volatile boolean expiresVersions;
  /** Cloudflare R2 gives every object a version id, and has no versioning. */
  private volatile boolean keepsNoVersions;
  private volatile boolean deletesInBatches = true;
  private @Nullable S3Client client;
  private boolean closed;

  private interface Read<T> {
    T send(S3Client client, AwsRequestOverrideConfiguration timeout);
  }

  /** Without a trust manager, it uses Java's trust store. */
  S3ObjectStore(S3Location location, AwsCredentialsProvider credentials, @Nullable TrustManager trust) {
    this.location = location;
    this.credentials = credentials;
    this.trust = trust;
    this.errors = new S3Errors(location);
  }

  @Override
  public String location() {
    return location.url();
  }

  @Override
  public boolean putIfAbsent(String key, ByteBuffer content) throws ObjectStoreException {
    Duration timeout = S3Clients.CALL_TIMEOUT.plusSeconds(content.remaining() / MIN_UPLOAD_BYTES_PER_SECOND);
    PutObjectRequest request = PutObjectRequest.builder().bucket(location.bucket()).key(absolute(key))
        .contentMD5(md5(content))
        .overrideConfiguration(call -> call.apiCallTimeout(timeout).headers(location.provider().createOnly()))
        .build();
    try {
      PutObjectResponse reply = client().putObject(request, RequestBody.fromContentProvider(
          () -> UnsafeByteOperations.unsafeWrap(content.duplicate()).newInput(), content.remaining(),
          "application/octet-stream"));
      versioned = reply.versionId() != null && !reply.versionId().equals("null");
      return true;
    } catch (SdkException | UncheckedIOException e) {
      if (e instanceof S3Exception reply && S3Provider.isKeyTaken(reply)) {
        return false;
      }
      throw errors.of("PUT", key, e);
    }
  }

  @Override
  public byte[] get(String key, long offset, int length) throws ObjectStoreException {
    try {
      return read(length,
          (s3, timeout) -> s3.getObjectAsBytes(request -> request.bucket(location.bucket()).key(absolute(key))
              .range("bytes=" + offset + "-" + (offset + length - 1)).overrideConfiguration(timeout))
              .asByteArrayUnsafe());
    } catch (SdkException | UncheckedIOException e) {
      if (e instanceof S3Exception reply && reply.statusCode() == RANGE_NOT_SATISFIABLE) {
        return new byte[0];
      }
      throw errors.of("GET", key, e);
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
      throw errors.of("LIST", prefix, e);
    }
  }

  @Override
  public List<String> list(String prefix, String after, int limit) throws ObjectStoreException {
    String absolute = location.prefix() + ObjectKeys.checkPrefix(prefix);
    // SeaweedFS ignores the prefix if the start is outside it.
    boolean startsInside = !after.isEmpty() && after.startsWith(prefix);
    if (!startsInside && after.compareTo(prefix) > 0) {
      return List.of();
    }
    try {
      return read(0, (s3, timeout) -> s3
          .listObjectsV2Paginator(request -> request.bucket(location.bucket()).prefix(absolute).maxKeys(limit)
              .overrideConfiguration(timeout)
              .startAfter(startsInside ? location.prefix() + after : null))
          .stream().flatMap(page -> page.contents().stream())
          .map(object -> object.key().substring(location.prefix().length())).filter(ObjectKeys::isValid)
          .limit(limit).toList());
    } catch (SdkException | UncheckedIOException e) {
      throw errors.of("LIST", prefix, e);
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
      throw errors.of("LIST", prefix, e);
    }
  }

  @Override
  public void delete(String key) throws ObjectStoreException {
    try {
      client().deleteObject(request -> request.bucket(location.bucket()).key(absolute(key)));
    } catch (SdkException | UncheckedIOException e) {
      ObjectStoreException failure = errors.of("DELETE", key, e);
      if (failure.kind() != Kind.NOT_FOUND) {
        throw failure;
      }
    }
  }

  /** The keys that a batch fails to delete get single requests, which also give the exact error for a key. */
  @Override
  public void deleteAll(List<String> keys) throws ObjectStoreException {
    for (List<String> batch : keys.stream().gather(Gatherers.windowFixed(MAX_DELETE_KEYS)).toList()) {
      ObjectStore.super.deleteAll(batch.size() == 1 || !deletesInBatches ? batch : deleteBatch(batch));
    }
  }

  /** Returns the keys that may remain: all of them, if an error names none of them. */
  private List<String> deleteBatch(List<String> keys) throws ObjectStoreException {
    List<ObjectIdentifier> objects = keys.stream()
        .map(key -> ObjectIdentifier.builder().key(absolute(key)).build()).toList();
    try {
      List<S3Error> failures = client()
          .deleteObjects(
              request -> request.bucket(location.bucket()).delete(all -> all.objects(objects).quiet(true)))
          .errors();
      Set<String> failed = failures.stream().map(S3Error::key).collect(Collectors.toSet());
      List<String> named = keys.stream().filter(key -> failed.contains(absolute(key))).toList();
      return named.size() == failures.size() ? named : keys;
    } catch (SdkException | UncheckedIOException e) {
      if (e instanceof S3Exception reply && Set.of(400, 405, 501).contains(reply.statusCode())) {
        deletesInBatches = reply.statusCode() == 400;
        return keys;
      }
      throw errors.of("DELETE", keys.getFirst(), e);
    }
  }

  @Override
  public String warning() throws ObjectStoreException {
    if (!versioned || expiresVersions || keepsNoVersions) {
      return "";
    }
    keepsNoVersions = wasNeverVersioned();
    if (keepsNoVersions) {
      return "";
    }
    String start = "bucket '" + location.bucket() + "' is versioned";
    try {
      expiresVersions = expireVersions(
          client().getBucketLifecycleConfiguration(request -> request.bucket(location.bucket())).rules());
    } catch (SdkException | UncheckedIOException e) {
      int status = e instanceof S3Exception reply ? reply.statusCode() : 0;
      if (status == 403) {
        return start + ", and its lifecycle rules cannot be checked without s3:GetLifecycleConfiguration";
      }
      if (status != 404) {
        throw errors.of("GET", "?lifecycle", e);
      }
    }
    return expiresVersions
        ? ""
        : start
            + ", and no lifecycle rule removes its old versions and delete markers, which cost money and slow listings";
  }

  /** False if that cannot be read, because the permission is optional. */
  private boolean wasNeverVersioned() throws ObjectStoreException {
    try {
      return client().getBucketVersioning(request -> request.bucket(location.bucket()))
          .statusAsString() == null;
    } catch (SdkException | UncheckedIOException unknown) {
      return false;
    }
  }

  @SuppressWarnings("deprecation") // Older rules have their prefix outside the filter.
  private boolean expireVersions(List<LifecycleRule> all) {
    List<LifecycleRule> rules = all.stream().filter(rule -> {
      String prefix = rule.filter() == null ? rule.prefix() : rule.filter().prefix();
      return rule.status() == ExpirationStatus.ENABLED
          && location.prefix().startsWith(Objects.toString(prefix, ""))
          && (rule.filter() == null || (rule.filter().and() == null && rule.filter().tag() == null));
    }).toList();
    return rules.stream().anyMatch(rule -> rule.noncurrentVersionExpiration() != null) && rules.stream()
        .anyMatch(rule -> rule.expiration() != null
            && Boolean.TRUE.equals(rule.expiration().expiredObjectDeleteMarker()));
  }

  /** Gives up a first attempt that takes far longer than usual, and repeats it on another connection with the full timeout. */
  private <T> T read(int bytes, Read<T> read) throws ObjectStoreException {
    S3Client s3 = client();
    long startedNanos = System.nanoTime();
    Duration stall = TimeoutClock.system()
        .extend(Duration.ofMillis(Math.max(MIN_STALL_MS, 4 * usualReadMs) + bytes / STALL_BYTES_PER_MS));
    T result;
    try {
      result = read.send(s3, timeout(Collections.min(List.of(stall, S3Clients.CALL_TIMEOUT))));
    } catch (ApiCallTimeoutException stalled) {
      startedNanos = System.nanoTime();
      result = read.send(s3, timeout(S3Clients.CALL_TIMEOUT));
    }
    long usual = usualReadMs;
    usualReadMs = usual + (Duration.ofNanos(System.nanoTime() - startedNanos).toMillis() - usual) / 8;
    return result;
  }

  private static AwsRequestOverrideConfiguration timeout(Duration timeout) {
    return AwsRequestOverrideConfiguration.builder().apiCallTimeout(timeout).build();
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
      client = S3Clients.open(location, credentials, trust);
    }
    return client;
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (client != null) {
      client.close();
    }
  }
}
