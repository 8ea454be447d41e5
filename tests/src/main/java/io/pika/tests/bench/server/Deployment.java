package io.pika.tests.bench.server;

import java.util.Locale;

/** Where the serverless tables of a benchmark run: in a cluster with this default compute class, or in a standalone server. */
public enum Deployment {
  AUTO, SHARED, DEDICATED, STANDALONE;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
