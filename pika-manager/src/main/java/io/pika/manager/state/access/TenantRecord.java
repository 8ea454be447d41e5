package io.pika.manager.state.access;

import io.pika.core.model.AttachmentKind;
import io.pika.core.model.Limits;
import io.pika.core.model.Tenant;
import io.pika.manager.state.job.JobKind;
import io.pika.manager.state.table.ComputeClass;
import io.pika.manager.state.table.ComputePolicy;
import io.pika.manager.state.table.SettingsVersion;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A tenant as the manager stores it.
 *
 * @param tenant the part that nodes are told
 * @param createdAtMs kept by a recovery from the object store, so it tells tenants of the same name apart
 * @param deleting its logins are refused and everything it owns is being removed
 * @param descriptorCursor tables from this id on have yet to be marked for a new descriptor; 0: none
 * @param attached topology version of the last change to the attachments of its shared databases, by kind
 */
public record TenantRecord(Tenant tenant, long createdAtMs, boolean deleting, Sequences sequences,
    int descriptorCursor, ComputePolicy compute, Map<AttachmentKind, Long> attached, TenantBounds bounds) {
  public static final TenantRecord DEFAULT = created(Tenant.DEFAULT, 0, 0);

  /**
   * A tenant has its own numbers, because the cluster's would reveal what other tenants do.
   *
   * @param firstTable a table with a lower id belonged to an earlier tenant of the same name
   * @param backupJobs backups ever started; with none, deleting the tenant does not need the backup catalog
   */
  public record Sequences(int firstTable, int nextDatabase, long nextJob, long backupJobs) {}

  public TenantRecord(Tenant tenant, long createdAtMs, boolean deleting, Sequences sequences,
      int descriptorCursor) {
    this(tenant, createdAtMs, deleting, sequences, descriptorCursor, ComputePolicy.DEDICATED, Map.of(),
        TenantBounds.NONE);
  }

  public TenantRecord {
    attached = attached.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(attached));
  }

  public TenantRecord withAttached(AttachmentKind kind, long version) {
    Map<AttachmentKind, Long> after = new TreeMap<>(attached);
    after.put(kind, version);
    return new TenantRecord(tenant, createdAtMs, deleting, sequences, descriptorCursor, compute, after,
        bounds);
  }

  public static TenantRecord created(Tenant tenant, long atMs, int firstTable) {
    return new TenantRecord(tenant, atMs, false, new Sequences(firstTable, Tenant.DATABASES, 1, 0), 0);
  }

  public int id() {
    return tenant.id();
  }

  public String name() {
    return tenant.name();
  }

  public Limits limits() {
    return tenant.limits();
  }

  /** Changes with the password, the limits, the allow list and the compute class. */
  public long settingsVersion() {
    return SettingsVersion.of(tenant.passwordHash() + limits().byName() + tenant.allowList()
        + (compute.setting() == ComputeClass.DEDICATED ? "" : compute.setting().word())
        + (tenant.sharedDatabases() ? " shared" : "") + (bounds.equals(TenantBounds.NONE) ? "" : bounds));
  }

  public TenantRecord with(Tenant changed) {
    return new TenantRecord(changed, createdAtMs, deleting, sequences, descriptorCursor, compute, attached,
        bounds);
  }

  public TenantRecord with(ComputePolicy changed) {
    return new TenantRecord(tenant, createdAtMs, deleting, sequences, descriptorCursor, changed, attached,
        bounds);
  }

  public TenantRecord with(TenantBounds changed) {
    return new TenantRecord(tenant, createdAtMs, deleting, sequences, descriptorCursor, compute, attached,
        changed);
  }

  public TenantRecord withDescriptorCursor(int table) {
    return new TenantRecord(tenant, createdAtMs, deleting, sequences, table, compute, attached, bounds);
  }

  public TenantRecord asDeleting() {
    return new TenantRecord(tenant.withPasswordHash(""), createdAtMs, true,
        sequences, 0, compute, attached, bounds);
  }

  public TenantRecord databaseTaken(int number) {
    int next = Math.max(sequences.nextDatabase(), number + 1);
    return withSequences(
        new Sequences(sequences.firstTable(), next, sequences.nextJob(), sequences.backupJobs()));
  }

  public TenantRecord jobTaken(JobKind kind) {
    return withSequences(new Sequences(sequences.firstTable(), sequences.nextDatabase(),
        sequences.nextJob() + 1, sequences.backupJobs() + (kind == JobKind.CREATE_BACKUP ? 1 : 0)));
  }

  private TenantRecord withSequences(Sequences changed) {
    return new TenantRecord(tenant, createdAtMs, deleting, changed, descriptorCursor, compute, attached,
        bounds);
  }
}
