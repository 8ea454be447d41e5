package io.pika.tests.bench.beyond;

import java.util.Locale;

/** What {@code --sides} selects. */
public enum Side {
  PIKA, BASELINE, KVROCKS, KVROCKS_SYNC;

  boolean isKvrocks() { return this == KVROCKS || this == KVROCKS_SYNC; }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
