package io.pika.tests.bench.serverless;

import java.util.Locale;

/** What {@code --parts} selects, in the order in which the parts run. */
public enum Part {
  IDLE, CREATE, FAILOVER, WAKE, SET_SINGLE, SET_P1, SET, GET_SINGLE, GET_P1, GET, HSET, BULLMQ, BULK,
  UNCACHED, AFTER_WAKE;

  /** Whether {@link DataPath} measures it. */
  public boolean isLoad() { return compareTo(SET_SINGLE) >= 0; }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
