package io.pika.tests.bench.beyond;

import java.util.Locale;

/** What {@code --deployments} selects. */
public enum Setup {
  /** One process with its files in a directory. Kvrocks runs only in this way. */
  STANDALONE,
  /** A local cluster with dedicated compute, MinIO, and disk caches that hold the data. */
  CLUSTER;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
