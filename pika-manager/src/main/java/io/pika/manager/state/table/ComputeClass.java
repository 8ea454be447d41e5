package io.pika.manager.state.table;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The kind of compute node that a tenant, or a table of the default tenant, runs on. See docs/compute-classes.md. */
public enum ComputeClass {
  /** A long-lived process with many tenants. */
  SHARED,
  /** A process of its own. */
  DEDICATED,
  /** Shared, and dedicated while it is busy. */
  AUTO;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<ComputeClass> of(String word) {
    return Stream.of(values()).filter(each -> each.word().equalsIgnoreCase(word.strip())).findFirst();
  }
}
