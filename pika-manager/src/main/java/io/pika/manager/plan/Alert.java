package io.pika.manager.plan;

import io.pika.core.model.Tenant;

/**
 * Something that is wrong now, and what to do about it.
 *
 * @param node 0: it is not about one node
 * @param table id; {@link #NO_TABLE}: it is not about one table
 * @param tenant the id of the tenant whose quota it is about; that of the default tenant otherwise
 */
public record Alert(Code code, String text, String hint, int node, int table, int tenant) {
  public static final int NO_TABLE = -1;

  public Alert(Code code, String text, String hint, int node, int table) {
    this(code, text, hint, node, table, Tenant.DEFAULT_ID);
  }

  /** How bad it is. */
  public enum Severity {
    INFO, WARNING, ERROR
  }

  /** What is wrong. Names stay as they are: programs read them. */
  public enum Code {
    NODE_DEAD(Severity.ERROR, 0),
    NODE_SILENT(Severity.WARNING, 0),
    NODE_TROUBLE(Severity.ERROR, 0),
    NODE_OUTDATED(Severity.WARNING, 10_000),
    DISK_NEARLY_FULL(Severity.WARNING, 0),
    SLOTS_WITHOUT_LEADER(Severity.ERROR, 2_000),
    FAILOVER_HELD_BACK(Severity.ERROR, 0),
    REPLICAS_DIFFER(Severity.ERROR, 0),
    REPLICAS_BEHIND(Severity.WARNING, 30_000),
    WRITES_ON_ONE_NODE(Severity.WARNING, 10_000),
    JOB_WAITS(Severity.WARNING, 30_000),
    BUDGET_HALF_USED(Severity.INFO, 0),
    BUDGET_NEARLY_USED(Severity.WARNING, 0),
    BUDGET_EXHAUSTED(Severity.WARNING, 0),
    STORAGE_QUOTA_EXCEEDED(Severity.WARNING, 0),
    TABLE_TOO_LARGE(Severity.WARNING, 0),
    USAGE_NEARLY_FULL(Severity.WARNING, 0),
    METADATA_NEARLY_FULL(Severity.WARNING, 0),
    METADATA_FULL(Severity.ERROR, 0),
    TENANT_METADATA_NEARLY_FULL(Severity.WARNING, 0),
    POOL_EMPTY(Severity.WARNING, 30_000),
    WAL_QUORUM_LOST(Severity.ERROR, 10_000),
    WAL_MEMBER_DOWN(Severity.WARNING, 30_000),
    OBJECT_STORE_FAILING(Severity.ERROR, 5_000),
    UPLOAD_LAGGING(Severity.WARNING, 0),
    UPLOAD_FAILED(Severity.ERROR, 10_000),
    HISTORY_LIMITED(Severity.WARNING, 0),
    STORE_SHORT_OF_SPACE(Severity.WARNING, 0),
    DESCRIPTOR_OUTDATED(Severity.WARNING, 120_000),
    METADATA_BACKUP_FAILING(Severity.WARNING, 120_000),
    MANAGER_DISK_FAILING(Severity.ERROR, 0),
    WAKE_FAILED(Severity.ERROR, 0),
    WAL_SAME_MACHINE(Severity.WARNING, 60_000),
    BUCKET_KEEPS_VERSIONS(Severity.WARNING, 0),
    KUBERNETES_LOOP_FAILING(Severity.ERROR, 0),
    STANDBY_LAGGING(Severity.WARNING, 300_000),
    FORMER_PRIMARY_RUNNING(Severity.ERROR, 0);

    private final Severity severity;
    private final long patienceMs;

    Code(Severity severity, long patienceMs) {
      this.severity = severity;
      this.patienceMs = patienceMs;
    }

    public Severity severity() {
      return severity;
    }

    /** What passes by itself within this time is nobody's business. */
    public long patienceMs() {
      return patienceMs;
    }
  }

  /** What it is about: an alert whose words have changed is still the same one. */
  public record Subject(Code code, int node, int table, int tenant) {}

  public Subject subject() {
    return new Subject(code, node, table, tenant);
  }
}
