package io.pika.manager.jobs.backup;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.pika.core.rpc.BackupProto.Append;
import io.pika.core.rpc.BackupProto.Backup;
import io.pika.core.rpc.BackupProto.BackupAnswer;
import io.pika.core.rpc.BackupProto.BackupAnswer.State;
import io.pika.core.rpc.BackupProto.ReadLog;
import io.pika.core.rpc.BackupProto.Segment;
import io.pika.manager.jobs.task.Descriptors;
import io.pika.manager.jobs.task.TaskFailure;
import io.pika.manager.state.table.TableRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Extends the archive of a table's newest backup. It keeps no state, and concurrent rounds are safe: the first to append wins. */
public final class Archiver {
  private static final Logger LOG = LoggerFactory.getLogger(Archiver.class);
  /** These bound the time of a restore and the size of a catalog entry. */
  private static final long MIN_BYTES_PER_IMAGE = 256L << 20;
  private static final int MAX_SEGMENTS = 8640;
  private static final int MAX_DESCRIPTORS = 256;
  private static final int APPEND_ATTEMPTS = 3;

  enum Outcome {
    CURRENT,
    /** Another round appended first. */
    OVERTAKEN,
    NEEDS_IMAGE
  }

  private final TableBackups backups;
  private final BackupNodes nodes;

  Archiver(TableBackups backups, BackupNodes nodes) {
    this.backups = backups;
    this.nodes = nodes;
  }

  /** Tries to archive everything up to now, if the table's policy asks for an archive. The regular rounds report errors. */
  public static void catchUp(TableBackups backups, BackupNodes nodes) throws InterruptedException {
    try {
      for (int attempt = 0; attempt < APPEND_ATTEMPTS && backups.policy().getArchive(); attempt++) {
        if (new Archiver(backups, nodes).round(backups.status().getNewest(),
            Duration.ZERO) != Outcome.OVERTAKEN) {
          return;
        }
      }
    } catch (TaskFailure | StatusRuntimeException e) {
      LOG.warn("the archive of table {} cannot catch up: {}", backups.table(), e.getMessage());
    }
  }

  /** Without new records, the entry is rewritten only if its window would grow by the given time. */
  Outcome round(String id, Duration minIdleAdvance) throws InterruptedException {
    TableRecord table = backups.record();
    BackupCatalog.Described current = new BackupCatalog(nodes).find(id, Long.MAX_VALUE).orElse(null);
    if (current == null || current.backup().getSlotCount() != table.slots()) {
      return Outcome.NEEDS_IMAGE;
    }
    Backup backup = current.backup();
    ByteString descriptor = Descriptors.of(backups.term(), table.id()).toByteString();
    Map<Integer, BackupAnswer> answers = nodes.onEach(Shares.ofLeaders(table),
        share -> BackupNodes.order(id).setReadLog(ReadLog.newBuilder().setBackup(backup).setSlots(share)),
        BackupNodes.Listener.NONE);
    Segment segment = merge(answers.values());
    boolean descriptorChanged = segment.getUntilMs() != 0 && !descriptor.equals(current.descriptor());
    if (segment.getDeltasCount() > 0 || descriptorChanged
        || segment.getUntilMs() - backup.getArchive().getUntilMs() > minIdleAdvance.toMillis()) {
      Append.Builder append = Append.newBuilder().setVersion(backup.getVersion()).setSegment(segment)
          .setTableName(table.name())
          .setTableDescriptor(descriptorChanged ? descriptor : ByteString.EMPTY);
      if (nodes.onAny(BackupNodes.order(id).setAppend(append)).getBackups(0).getArchive()
          .getUntilMs() < segment.getUntilMs()) {
        return Outcome.OVERTAKEN;
      }
    }
    for (BackupAnswer answer : answers.values()) {
      if (answer.getState() == State.GAP) {
        LOG.warn("the archive of backup {} has ended: {}", id, answer.getError());
        return Outcome.NEEDS_IMAGE;
      }
    }
    answers.forEach(BackupNodes::check);
    return isFull(backup) ? Outcome.NEEDS_IMAGE : Outcome.CURRENT;
  }

  /** A node that failed contributes time 0: the others' records are kept, but the window does not grow. */
  private static Segment merge(Collection<BackupAnswer> answers) {
    Segment.Builder segment = Segment.newBuilder();
    answers.forEach(answer -> segment.mergeFrom(answer.getSegment()));
    return segment
        .setUntilMs(
            answers.stream().mapToLong(answer -> answer.getSegment().getUntilMs()).min().orElseThrow())
        .build();
  }

  private static boolean isFull(Backup backup) {
    return backup.getArchive().getBytes() > Math.max(MIN_BYTES_PER_IMAGE, backup.getBytes())
        || backup.getArchive().getSegments() >= MAX_SEGMENTS
        || backup.getDescriptorsCount() >= MAX_DESCRIPTORS;
  }
}
