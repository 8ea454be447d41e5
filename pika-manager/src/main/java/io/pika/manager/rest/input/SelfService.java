package io.pika.manager.rest.input;

import io.pika.core.model.ComputeSize;
import io.pika.core.rpc.BackupProto.BackupPolicy;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.state.access.TenantBounds;
import io.pika.manager.state.request.JobRequest;
import io.pika.manager.state.text.Plural;
import java.time.Duration;
import java.util.Map;

/** The settings that only operators may choose, because they take resources that no quota counts. */
public final class SelfService {
  private static final Duration MAX_RETENTION = Duration.ofDays(7);
  private static final Duration MIN_BACKUP_INTERVAL = Duration.ofHours(1);
  private static final int MAX_KEPT_BACKUPS = 7;

  private SelfService() {}

  public static void checkCreation(Caller caller, JobRequest creation) {
    if (caller.isTenant() && !(creation instanceof JobRequest.CreateServerlessTable)) {
      throw refused("create a classic table");
    }
  }

  public static void checkRetention(Caller caller, long retentionMs) {
    if (caller.isTenant() && retentionMs > MAX_RETENTION.toMillis()) {
      throw refused("set a retention above " + MAX_RETENTION.toDays() + " days");
    }
  }

  public static void checkBackupPolicy(Caller caller, BackupPolicy policy) {
    boolean frequent = policy.getEveryMs() != 0 && policy.getEveryMs() < MIN_BACKUP_INTERVAL.toMillis();
    if (caller.isTenant() && (frequent || policy.getKeep() > MAX_KEPT_BACKUPS || policy.getArchive())) {
      throw refused("back up more often than hourly, keep more than " + MAX_KEPT_BACKUPS
          + " backups, or archive the log");
    }
  }

  /** A spend limit of 0 would be none. */
  public static void checkLimits(TenantBounds bounds, Map<String, Long> limits) {
    limits.forEach((name, value) -> {
      if (!name.equals("spendLimitCents") || bounds.spendLimitCents() == 0) {
        throw ApiError.operatorsOnly();
      }
      if (value == 0 || value > bounds.spendLimitCents()) {
        throw refused("remove the spend limit, or set one above " + bounds.spendLimitCents() + " cents");
      }
    });
  }

  /** What an operator has set may stay. Units of 0 would be unlimited. */
  public static void checkSize(TenantBounds bounds, ComputeSize before, ComputeSize wanted) {
    ComputeSize most = bounds.size();
    boolean units = wanted.halfUnits() == before.halfUnits()
        || (wanted.halfUnits() > 0 && wanted.halfUnits() <= most.halfUnits());
    boolean readers = wanted.readers() == before.readers() || wanted.readers() <= most.readers();
    boolean writers = wanted.writers() == before.writers() || wanted.writers() <= most.writers();
    if (!wanted.equals(before) && most.equals(ComputeSize.DEFAULT)) {
      throw refused("change a table's size");
    }
    if (!units || !readers || !writers) {
      throw refused(
          "exceed " + most.halfUnits() / 2.0 + " units, " + Plural.of(most.readers(), "reader") + " or "
              + Plural.of(most.writers(), "writer"));
    }
  }

  private static ApiError refused(String action) {
    return new ApiError(403, "forbidden", "only the cluster's operators may " + action, "");
  }
}
