package io.pika.node.server.handler;

import io.pika.core.bytes.Bytes;
import io.pika.core.model.AttachmentEdit;
import io.pika.core.model.AttachmentKind;
import io.pika.core.model.AttachmentSet;
import io.pika.core.model.Table;
import io.pika.core.rpc.BackupProto.BackupStatus;
import io.pika.core.topology.BackupAttachments;
import io.pika.core.topology.Topology;
import io.pika.node.control.Attachments;
import io.pika.node.engine.executor.Workers;
import io.pika.node.server.connection.ClientConnection;
import io.pika.node.server.connection.PendingReply;
import io.pika.node.server.stats.InfoSection;
import io.pika.proxy.protocol.Args;
import io.pika.proxy.protocol.RefusalException;
import io.pika.proxy.protocol.Reply;
import io.pika.proxy.protocol.Request;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/** BGSAVE and LASTSAVE, which refer to backups of the connection's table. */
public final class SaveCommands {
  private static final Reply IN_PROGRESS = Reply.error("ERR Background save already in progress");

  private final Topology topology;
  private final Attachments attachments;
  private final Workers pool;

  /** The pool runs the calls that wait for the manager. */
  public SaveCommands(Topology topology, Attachments attachments, Workers pool) {
    this.topology = topology;
    this.attachments = attachments;
    this.pool = pool;
  }

  public void bgsave(ClientConnection connection, Request request, PendingReply reply) {
    Args args = new Args(request, 1);
    if (args.remaining() > 1 || (args.hasNext() && !args.takeText().equalsIgnoreCase("SCHEDULE"))) {
      throw new RefusalException("ERR syntax error");
    }
    if (!pool.offer(reply.table(), () -> reply.complete(requestBackup(reply.table())))) {
      throw new RefusalException("TRYAGAIN too many changes are waiting for the manager");
    }
  }

  private Reply requestBackup(int table) {
    Table known = topology.table(table);
    if (known != null && known.keyRanges() != null) {
      return Reply.error("ERR a range table does not support backups; use ./pika export");
    }
    // Unique, so that another client's request, whose backup may have begun, is not taken for this one.
    AttachmentEdit edit = AttachmentEdit.put(BackupAttachments.BGSAVE,
        Bytes.of(UUID.randomUUID().toString()));
    AtomicBoolean inProgress = new AtomicBoolean();
    try {
      Attachments.Outcome outcome = attachments.change(table, AttachmentKind.BACKUP, now -> {
        inProgress.set(now.get(BackupAttachments.BGSAVE) != null);
        return inProgress.get() ? List.of() : List.of(edit);
      });
      return switch (outcome) {
        case Attachments.Outcome.Done _ ->
          inProgress.get() ? IN_PROGRESS : Reply.simple("Background saving started");
        case Attachments.Outcome.Refused(String why) -> Reply.error("ERR " + why);
        case Attachments.Outcome.Unreachable(String why) ->
          Reply.error("TRYAGAIN the manager runs backups and does not answer (" + why + ")");
      };
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      return Reply.error("TRYAGAIN this node is stopping");
    }
  }

  public void lastsave(ClientConnection connection, Request request, PendingReply reply) {
    reply.complete(Reply.of(lastSave(status(topology.attachments(reply.table(), AttachmentKind.BACKUP)))));
  }

  /** In seconds. Until its first save, Redis reports its start. */
  private static long lastSave(BackupStatus status) {
    long finishedMs = status.getFinishedMs();
    return (finishedMs == 0 ? ManagementFactory.getRuntimeMXBean().getStartTime() : finishedMs) / 1000;
  }

  static void addInfo(Topology topology, int table, InfoSection lines) {
    AttachmentSet backup = topology.attachments(table, AttachmentKind.BACKUP);
    BackupStatus status = status(backup);
    lines.put("rdb_bgsave_in_progress", backup.get(BackupAttachments.BGSAVE) == null ? 0 : 1)
        .put("rdb_last_save_time", lastSave(status))
        .put("rdb_last_bgsave_status", status.getBgsaveFailed() ? "err" : "ok");
  }

  private static BackupStatus status(AttachmentSet backup) {
    return BackupAttachments.status(backup.get(BackupAttachments.STATUS));
  }
}
