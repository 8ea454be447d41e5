package io.pika.core.model;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What a read may miss when a reader or follower serves it. */
public enum ReadConsistency {
  /** Nothing: the read is linearizable. */
  STRONG,
  /** Recent writes of other connections. */
  SESSION,
  /** Any recent write. */
  EVENTUAL;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Ignores case. */
  public static Optional<ReadConsistency> of(String word) {
    return Arrays.stream(values()).filter(each -> each.name().equalsIgnoreCase(word)).findFirst();
  }
}
