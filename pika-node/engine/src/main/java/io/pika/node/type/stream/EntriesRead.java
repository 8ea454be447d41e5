package io.pika.node.type.stream;

import static io.pika.node.type.stream.OpenGroup.UNKNOWN;

import org.jspecify.annotations.Nullable;

/** The arithmetic of a group's position in its stream, which deleted entries can make unknown. */
final class EntriesRead {
  private EntriesRead() {}

  static @Nullable Long lag(OpenStream stream, StreamId lastId, long entriesRead) {
    long added = stream.entriesAdded();
    if (added == 0) {
      return 0L;
    }
    if (stream.rules() == StreamRules.REDIS_7_4 && (stream.length() == 0
        || (stream.firstId().isAfter(lastId) && stream.firstId().isAfter(stream.maxDeletedId())))) {
      return stream.length();
    }
    if (entriesRead != UNKNOWN && !stream.hasDeletedFrom(lastId)) {
      return added - entriesRead;
    }
    Long read = stream.addedUntil(lastId);
    return read == null ? null : added - read;
  }

  /** The count once the group has read on from {@code lastId} to {@code id}. */
  static long after(OpenStream stream, StreamId lastId, long entriesRead, StreamId id) {
    boolean skipsNothing = stream.rules() == StreamRules.REDIS_7_4
        ? !stream.firstId().isAfter(lastId) && !stream.hasDeletedFrom(lastId)
        : !stream.hasDeletedFrom(id);
    if (entriesRead != UNKNOWN && skipsNothing) {
      return entriesRead + 1;
    }
    if (stream.entriesAdded() == 0) {
      return entriesRead;
    }
    Long read = stream.addedUntil(id);
    return read == null ? UNKNOWN : read;
  }
}
