package io.pika.core.model;

import java.util.Locale;

/**
 * This cluster's part in a pair of regions that share a replicated bucket. See docs/standby.md. Anything but {@link #NONE} needs feature
 * level 3.
 *
 * @param source the id of the cluster that it follows or has followed; empty in the other roles
 * @param sinceMs when it took this role
 */
public record RegionRole(Kind kind, String source, long sinceMs) {
  public static final RegionRole NONE = new RegionRole(Kind.NONE, "", 0);

  public enum Kind {
    NONE,
    /** Writes checkpoints for a standby. */
    PRIMARY,
    /** A primary that refuses writes, so that its standby can catch up completely. */
    FENCED,
    STANDBY,
    /** A former standby, which watches for signs that its source still runs. */
    PROMOTED;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** The inverse of {@link #word}. An empty word is {@link #NONE}. */
    public static Kind of(String word) {
      return word.isEmpty() ? NONE : valueOf(word.toUpperCase(Locale.ROOT));
    }
  }

  /** Whether serverless tables refuse writes. */
  public boolean isReadOnly() {
    return kind == Kind.FENCED || kind == Kind.STANDBY;
  }
}
