package io.pika.cli.local;

import java.util.Objects;

/**
 * The object store of a local cluster. Holds no credentials.
 *
 * @param objectStore {@code s3://bucket/prefix} or a directory, which may be relative to the cluster's directory
 * @param s3Endpoint empty for Amazon S3 and for a directory
 */
public record StoreSetup(String objectStore, String s3Endpoint) {
  public static final StoreSetup DEFAULT = new StoreSetup("objects", "");
  public static final String S3_SCHEME = "s3://";

  public StoreSetup {
    Objects.requireNonNull(objectStore, "objectStore is missing");
    Objects.requireNonNull(s3Endpoint, "s3Endpoint is missing");
  }

  public boolean usesS3() {
    return objectStore.startsWith(S3_SCHEME);
  }

  /** The value of the node setting {@code object-store}. */
  public String location(ClusterDir dir) {
    return usesS3() ? objectStore : dir.root().resolve(objectStore).toString();
  }
}
