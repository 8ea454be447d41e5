package io.pika.manager.rest.input;

import io.pika.core.rpc.BackupProto.BackupPolicy;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.http.Caller;
import io.pika.manager.state.request.Request;
import java.time.Duration;

/** The settings that only operators may choose, because they take resources that no quota counts. */
public final class SelfService {
  private static final Duration MAX_RETENTION = Duration.ofDays(7);
  private static final Duration MIN_BACKUP_INTERVAL = Duration.ofHours(1);
  private static final int MAX_KEPT_BACKUPS = 7;

  private SelfService() {}

  public static void checkCreation(Caller caller, Request.Order creation) {
    if (caller.isTenant() && !(creation instanceof Request.CreateServerlessTable)) {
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

  private static ApiError refused(String action) {
    return new ApiError(403, "forbidden", "only the cluster's operators may " + action, "");
  }
}
