package io.pika.core.model;

/**
 * Cluster feature levels, like Kafka's {@code metadata.version}. A format or table kind is written only after the operator has finalized
 * its level; from then on the manager refuses processes that do not support it.
 */
public final class FeatureLevel {
  /** Classic tables. A process that reports no level supports only this one. */
  public static final int CLASSIC = 1;
  /** Node roles, serverless tables, tenants, cross-slot transactions, and version 1 of the WAL and object formats. */
  public static final int SERVERLESS = 2;
  /** The object store's marker, automatic metadata backups, archived usage, shared compute nodes, shared databases, eviction and restores in place. */
  public static final int SAFEGUARDS = 3;
  /** Block format version 4 in the object store, large JSON documents in pages, text postings in blocks, and the delivery index of streams. */
  public static final int LARGE_TABLES = 4;

  /** The lowest level this build supports. */
  public static final int MIN = CLASSIC;
  /** The highest level this build supports; new clusters start here. */
  public static final int MAX = LARGE_TABLES;

  private FeatureLevel() {}
}
