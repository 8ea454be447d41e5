package io.pika.manager.jobs.standby;

import java.util.List;

/**
 * The outcome of the last round of a primary or a standby. Times are by the primary's clock, and 0 if unknown.
 *
 * @param checkpointMs of the newest checkpoint that was written or read
 * @param completeMs the bucket of a primary, or the tables of a standby, have every write that was acknowledged before this time
 * @param lossless the primary is fenced, and they have all its writes
 * @param behind on a standby, the tables that lack something of that checkpoint
 * @param error why the round failed; empty if it did not
 */
public record StandbyStatus(long checkpointMs, long completeMs, boolean lossless, int tables,
    List<Behind> behind, String error) {
  public static final StandbyStatus UNKNOWN = new StandbyStatus(0, 0, false, 0, List.of(), "");

  /** The table is named by its prefix until its descriptor has arrived. */
  public record Behind(String table, long completeMs, String reason) {}

  public StandbyStatus {
    behind = List.copyOf(behind);
  }

  StandbyStatus failed(String why) {
    return new StandbyStatus(checkpointMs, completeMs, false, tables, behind, why);
  }

  public long lagMs(long nowMs) {
    return lossless || completeMs == 0 ? 0 : Math.max(0, nowMs - completeMs);
  }
}
