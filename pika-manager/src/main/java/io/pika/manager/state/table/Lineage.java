package io.pika.manager.state.table;

/**
 * Where a table's first data came from.
 *
 * @param sourceName as it was when this table was created
 * @param sourceId in the source's cluster
 * @param location the source's object prefix, or the id of a backup
 * @param atMs the time that the data reaches; 0 if that is not known
 * @param expiresAtMs when the table is dropped; 0: never. Like the next component, it needs feature level 3
 * @param replaced it holds the state that a restore in place of its source has replaced at {@code atMs}
 */
public record Lineage(Kind kind, String sourceName, int sourceId, String location, long atMs,
    long expiresAtMs, boolean replaced) {
  public enum Kind {
    BRANCH, RECOVERY, BACKUP
  }

  public Lineage(Kind kind, String sourceName, int sourceId, String location, long atMs) {
    this(kind, sourceName, sourceId, location, atMs, 0, false);
  }

  public Lineage at(long reachedMs) {
    return new Lineage(kind, sourceName, sourceId, location, reachedMs, expiresAtMs, replaced);
  }

  public Lineage expiringAt(long ms) {
    return new Lineage(kind, sourceName, sourceId, location, atMs, ms, replaced);
  }
}
