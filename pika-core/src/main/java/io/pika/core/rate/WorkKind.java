package io.pika.core.rate;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The kinds of background work that yield to a node's clients. */
public enum WorkKind {
  /** Reading a slot for another node or for a split. */
  COPY,
  /** Writing a slot that another node sends, and warming the caches for it. */
  FULL_SYNC,
  /** Deleting moved slots and obsolete files. */
  DELETION,
  COMPACTION,
  /** Comparing replicas. */
  VERIFICATION,
  /** Taking, verifying and restoring backups. */
  BACKUP,
  EXPORT,
  FOLD,
  MERGE;

  /** Its name in heartbeats, metrics and the REST API. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Empty for a kind of a later release. */
  public static Optional<WorkKind> of(String word) {
    return Arrays.stream(values()).filter(kind -> kind.word().equals(word)).findFirst();
  }
}
