package io.pika.manager.monitoring.history;

import io.pika.manager.plan.Alert;

/**
 * Something that has happened, for people who look back.
 *
 * @param id grows by one; 0: it is not in the log yet
 * @param node 0: it is not about one node
 * @param table name; empty: it is not about one table
 * @param job 0: it is not about a job
 * @param tenant the id of the tenant that may see it; 0: operators only
 */
public record Occurrence(long id, long atMs, Kind kind, Alert.Severity severity, String text, int node,
    String table, long job, int tenant) {
  /** What happened. Names stay as they are: they stand on the disk, and programs read them. */
  public enum Kind {
    MANAGER_LEADS, NODE_JOINED, NODE_DEAD, NODE_BACK, NODE_RESTARTED, NODE_REMOVED, FAILOVER, TABLE_CREATED,
    TABLE_DROPPED, JOB_DONE, JOB_FAILED, ALERT_BEGAN, ALERT_ENDED, TABLE_WOKE, TABLE_SUSPENDED,
    COMPUTE_FAILOVER, WAL_MEMBERS_CHANGED, UPGRADE_FINALIZED, TABLE_SCALED, TABLE_MOVED, READERS_CHANGED
  }

  static Occurrence of(Kind kind, Alert.Severity severity, String text) {
    return new Occurrence(0, 0, kind, severity, text, 0, "", 0, 0);
  }

  Occurrence ofNode(int number) {
    return new Occurrence(id, atMs, kind, severity, text, number, table, job, tenant);
  }

  Occurrence ofTable(String name) {
    return new Occurrence(id, atMs, kind, severity, text, node, name, job, tenant);
  }

  Occurrence ofJob(long number) {
    return new Occurrence(id, atMs, kind, severity, text, node, table, number, tenant);
  }

  Occurrence ofTenant(int owner) {
    return new Occurrence(id, atMs, kind, severity, text, node, table, job, owner);
  }

  Occurrence as(long newId, long nowMs) {
    return new Occurrence(newId, nowMs, kind, severity, text, node, table, job, tenant);
  }
}
