package io.pika.core.model;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A function of the node process. A node has one or more roles; {@link #COMPUTE} is always the only one. */
public enum NodeRole {
  /** Holds slots of classic tables. */
  DATA,
  /** Holds client connections and no data. */
  GATEWAY,
  /** Runs the commands of serverless tables, or waits in the pool. Keeps nothing across a restart. */
  COMPUTE,
  /** Member of the raft groups that hold the write-ahead log of serverless tables. */
  WAL,
  /** Applies the WAL and uploads it to the object store. */
  STORAGE;

  /** The name in settings, RPCs and the REST API. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<NodeRole> of(String word) {
    return Stream.of(values()).filter(role -> role.word().equalsIgnoreCase(word)).findFirst();
  }
}
