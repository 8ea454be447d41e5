package io.pika.manager.jobs.standby;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The outcome of the last round of a primary or a standby. Times are by the primary's clock, and 0 if unknown.
 *
 * @param checkpointMs of the newest checkpoint that was written or read
 * @param completeMs the bucket of a primary, or the tables of a standby, have every write that was acknowledged before this time
 * @param lossless the primary is fenced, and they have all its writes
 * @param behind on a standby, the tables that lack something of that checkpoint
 * @param unreadable on a standby, the tables that lack an object and could not be repaired
 * @param error why the round failed; empty if it did not
 */
public record StandbyStatus(long checkpointMs, long completeMs, boolean lossless, int tables,
    List<Behind> behind, List<Unreadable> unreadable, String error) {
  public static final StandbyStatus UNKNOWN = new StandbyStatus(0, 0, false, 0, List.of(), List.of(), "");
  private static final int MAX_NAMED_TABLES = 10;

  /** The table is named by its prefix until its descriptor has arrived. */
  public record Behind(String table, long completeMs, String reason) {}

  public record Unreadable(String table, String reason) {}

  public StandbyStatus {
    behind = List.copyOf(behind);
    unreadable = List.copyOf(unreadable);
  }

  StandbyStatus failed(String why) {
    return new StandbyStatus(checkpointMs, completeMs, false, tables, behind, unreadable, why);
  }

  /** The first few unreadable tables, for a message. */
  public String unreadableNames() {
    return unreadable.stream().limit(MAX_NAMED_TABLES).map(Unreadable::table)
        .collect(Collectors.joining(", "))
        + (unreadable.size() > MAX_NAMED_TABLES
            ? " and " + (unreadable.size() - MAX_NAMED_TABLES) + " more"
            : "");
  }

  public long lagMs(long nowMs) {
    return lossless || completeMs == 0 ? 0 : Math.max(0, nowMs - completeMs);
  }
}
