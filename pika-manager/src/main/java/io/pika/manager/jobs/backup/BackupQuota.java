package io.pika.manager.jobs.backup;

import io.pika.core.rpc.BackupProto.Backup;
import io.pika.manager.state.ClusterState;
import io.pika.manager.state.request.Refusal;
import java.util.List;

/** Bounds the backups of a tenant that no policy ever deletes: manual ones, and those of dropped tables. */
public final class BackupQuota {
  private static final int MAX_BACKUPS = 32;
  public static final Refusal REFUSAL = Refusal.conflict("too_many_backups",
      "the tenant has reached its limit of " + MAX_BACKUPS + " manual backups and backups of dropped tables",
      "delete some of them");

  private BackupQuota() {}

  public static boolean isReached(ClusterState state, List<Backup> ofTenant) {
    return ofTenant.stream()
        .filter(
            backup -> backup.getTrigger() == Backup.Trigger.MANUAL || state.table(backup.getTable()) == null)
        .count() >= MAX_BACKUPS;
  }
}
