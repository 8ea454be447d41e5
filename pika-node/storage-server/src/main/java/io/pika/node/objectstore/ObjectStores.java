package io.pika.node.objectstore;

import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Opens the object store that the settings name. */
public final class ObjectStores {
  private static final Pattern URL = Pattern.compile("(?i)s3:|[a-z][a-z0-9+.-]*://");

  private ObjectStores() {}

  /**
   * Checks the settings without touching the network or the disk.
   *
   * @param location a directory, or {@code s3://bucket/prefix}
   * @param s3Endpoint empty for AWS
   * @param s3Region empty for AWS_REGION, else the profile's region, else us-east-1
   * @throws IllegalArgumentException a setting is malformed
   */
  public static ObjectStore open(String location, String s3Endpoint, String s3Region) {
    return open(location, s3Endpoint, s3Region, Path.of(""));
  }

  /** Like {@link #open(String, String, String)}, and trusts only the certificates in a PEM file, unless its path is empty. */
  public static ObjectStore open(String location, String s3Endpoint, String s3Region, Path s3CaFile) {
    if (directoryOf(location) == null) {
      return new S3ObjectStore(S3Location.parse(location, s3Endpoint, s3Region), S3Clients.credentials(),
          S3Clients.trust(s3CaFile));
    }
    if (!s3Endpoint.isEmpty()) {
      throw new IllegalArgumentException(
          "s3-endpoint is set, but object-store is a directory; use s3://bucket/prefix");
    }
    return new DirectoryObjectStore(Path.of(location));
  }

  /** Null if the location is a bucket. */
  public static @Nullable Path directoryOf(String location) {
    return location.isBlank() || URL.matcher(location).lookingAt()
        ? null
        : Path.of(location).toAbsolutePath().normalize();
  }
}
