package io.pika.manager.rest.backup;

import io.pika.core.rpc.BackupProto.Backup;
import io.pika.manager.jobs.backup.BackupCatalog;
import io.pika.manager.rest.http.ApiError;
import io.pika.manager.rest.view.Views;
import java.util.List;
import java.util.stream.Collectors;

/** The backup and the time that a restore request means. Time 0 stands for the image without its archive. */
record RestorePoint(Backup backup, long atMs) {
  private static final int MAX_WINDOWS_SHOWN = 5;

  /** The backups that an id or a table's name refers to, in the given order. This cluster's table hides those of others. */
  static List<Backup> candidates(List<Backup> all, String source, String clusterId) {
    List<Backup> named = all.stream()
        .filter(each -> each.getId().equals(source) || each.getTableName().equals(source)).toList();
    List<Backup> own = named.stream().filter(each -> each.getClusterId().equals(clusterId)).toList();
    if (named.isEmpty()) {
      throw BackupsApi.notFound(source);
    }
    if (own.isEmpty() && named.stream().map(Backup::getClusterId).distinct().count() > 1) {
      throw new ApiError(409, "ambiguous_backup", "several clusters have backups of a table " + source,
          "name the backup by its id");
    }
    return own.isEmpty() ? named : own;
  }

  /** The end of the newest backup's archive. */
  static RestorePoint latest(List<Backup> newestFirst) {
    return at(newestFirst, BackupCatalog.windowEndMs(newestFirst.getFirst()));
  }

  static RestorePoint at(List<Backup> newestFirst, long atMs) {
    for (Backup backup : newestFirst) {
      if (backup.getFinishedMs() <= atMs && atMs <= BackupCatalog.windowEndMs(backup)) {
        return new RestorePoint(backup, backup.getArchive().getUntilMs() < atMs ? 0 : atMs);
      }
    }
    throw new ApiError(409, "outside_window", "no archive covers " + Views.time(atMs) + "; restorable: "
        + newestFirst.stream().limit(MAX_WINDOWS_SHOWN).map(RestorePoint::window)
            .collect(Collectors.joining(", ")),
        "choose a time in a window, or none; a time without an offset is UTC");
  }

  private static String window(Backup backup) {
    long endMs = BackupCatalog.windowEndMs(backup);
    return Views.time(backup.getFinishedMs())
        + (endMs == backup.getFinishedMs() ? "" : " to " + Views.time(endMs));
  }
}
