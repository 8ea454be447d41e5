package io.pika.manager.jobs.backup;

import com.google.protobuf.ByteString;
import io.pika.core.model.TenantNames;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupOrder;
import io.pika.core.rpc.BackupProto.Describe;
import io.pika.core.rpc.BackupProto.ListPage;
import io.pika.manager.state.access.TenantRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reads the catalog through any node. The manager keeps no copy, since other clusters may change it. */
public record BackupCatalog(BackupNodes nodes) {
  /** The backups are sorted newest first. The problems name entries that cannot be read. */
  public record Listing(List<Backup> backups, List<String> problems) {
    /** Leaves out earlier tenants of the same name, other clusters, and unreadable entries, whose owner is unknown. */
    public Listing ownedBy(TenantRecord tenant, String clusterId) {
      return new Listing(backups.stream().filter(backup -> backup.getClusterId().equals(clusterId)
          && TenantNames.tenantOf(backup.getTableName()).equals(tenant.name())
          && backup.getTable() >= tenant.sequences().firstTable()).toList(), List.of());
    }
  }

  /** A backup, and its table's settings, users and functions at one time. */
  public record Described(Backup backup, ByteString descriptor) {}

  public Listing list() throws InterruptedException {
    BackupAnswer.Builder all = BackupAnswer.newBuilder();
    do {
      ListPage page = ListPage.newBuilder().setBefore(all.getNext()).build();
      all.clearNext().mergeFrom(nodes.onAny(BackupOrder.newBuilder().setList(page)));
    } while (!all.getNext().isEmpty());
    return new Listing(
        all.getBackupsList().stream()
            .sorted(Comparator.comparingLong(Backup::getFinishedMs).thenComparing(Backup::getId).reversed())
            .toList(),
        List.copyOf(all.getProblemsList()));
  }

  /** Newest first. */
  List<Backup> ofTable(String clusterId, int table) throws InterruptedException {
    return list().backups().stream()
        .filter(each -> each.getClusterId().equals(clusterId) && each.getTable() == table).toList();
  }

  /** Time 0 stands for that of the image. */
  public Optional<Described> find(String id, long atMs) throws InterruptedException {
    if (!BackupJobs.isBackupId(id)) {
      return Optional.empty();
    }
    BackupAnswer answer = nodes.onAny(BackupNodes.order(id).setDescribe(Describe.newBuilder().setAtMs(atMs)));
    return answer.getBackupsList().stream().findFirst()
        .map(backup -> new Described(backup, answer.getTableDescriptor()));
  }

  /** The part of a backup's size that it did not take over from an earlier one. */
  public static long copiedBytes(Backup backup) {
    return backup.getBytes() - backup.getSharedBytes();
  }

  /** The latest time to which a backup can be restored. */
  public static long windowEndMs(Backup backup) {
    return Math.max(backup.getFinishedMs(), backup.getArchive().getUntilMs());
  }
}
