package io.pika.manager.state.table;

/**
 * Where a table's first data came from.
 *
 * @param sourceName as it was when this table was created
 * @param sourceId in the source's cluster
 * @param location the source's object prefix, or the id of a backup
 * @param atMs the time that the data reaches; 0 if that is not known
 */
public record Lineage(Kind kind, String sourceName, int sourceId, String location, long atMs) {
  public enum Kind {
    BRANCH, RECOVERY, BACKUP
  }

  public Lineage at(long reachedMs) {
    return new Lineage(kind, sourceName, sourceId, location, reachedMs);
  }
}
