package io.pika.cli.local;

import java.util.Objects;

/**
 * The options of {@code up --serverless}, as {@code cluster.json} remembers them. Holds no credentials.
 *
 * @param objectStore {@code s3://bucket/prefix} or a directory, which may be relative to the cluster's directory
 * @param s3Endpoint empty for Amazon S3 and for a directory
 * @param pool the number of idle compute nodes
 */
public record ServerlessSetup(String objectStore, String s3Endpoint, int pool) {
  public static final ServerlessSetup DEFAULT = new ServerlessSetup("objects", "", 2);
  /** The first nodes of the cluster form the WAL groups. */
  public static final int STORAGE_NODES = 3;
  public static final String S3_SCHEME = "s3://";

  public ServerlessSetup {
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

  public boolean hasSameStore(ServerlessSetup other) {
    return objectStore.equals(other.objectStore) && s3Endpoint.equals(other.s3Endpoint);
  }
}
