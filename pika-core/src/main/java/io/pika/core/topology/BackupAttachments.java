package io.pika.core.topology;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.pika.core.model.Attachment;
import io.pika.core.rpc.BackupProto.BackupPolicy;
import io.pika.core.rpc.BackupProto.BackupStatus;
import org.jspecify.annotations.Nullable;

/** The attachments of kind BACKUP. Nodes answer LASTSAVE from them without asking the manager. */
public final class BackupAttachments {
  public static final String POLICY = "policy";
  public static final String STATUS = "status";
  /** Set by BGSAVE, and removed by the manager when that backup has ended. */
  public static final String BGSAVE = "bgsave";
  public static final BackupPolicy DEFAULT_POLICY = BackupPolicy.newBuilder().setKeep(7).build();

  private BackupAttachments() {}

  public static BackupPolicy policy(@Nullable Attachment stored) {
    return stored == null ? DEFAULT_POLICY : parse(stored, BackupPolicy.parser());
  }

  public static BackupStatus status(@Nullable Attachment stored) {
    return stored == null ? BackupStatus.getDefaultInstance() : parse(stored, BackupStatus.parser());
  }

  private static <T> T parse(Attachment stored, Parser<T> parser) {
    try {
      return parser.parseFrom(stored.content().array());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the backup " + stored.name() + " of a table is damaged", e);
    }
  }
}
