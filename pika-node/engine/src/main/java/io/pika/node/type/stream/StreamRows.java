package io.pika.node.type.stream;

import io.pika.node.store.api.CollectionHead;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import java.nio.ByteBuffer;
import java.util.List;

/** About how many rows of a stream have names that start with a prefix. See {@link StreamNames}. */
public record StreamRows(byte prefix, long count) {
  /** So many groups stand for all. */
  private static final int SAMPLED_GROUPS = 16;
  /** Offsets in the value of an {@link OpenGroup}. */
  private static final int PENDING_AT = 2 * Long.BYTES + StreamId.BYTES;
  private static final int CONSUMERS_AT = PENDING_AT + Long.BYTES + StreamId.BYTES;

  /** All kinds of rows. It does not look the key up, which eviction would count as a use. */
  public static List<StreamRows> of(CollectionHead head, Elements elements) {
    StreamRows entries = new StreamRows(StreamNames.ENTRIES[0], head.size());
    long groups = OpenStream.groupsOf(head);
    if (groups == 0) {
      return List.of(entries);
    }
    long sampled = 0;
    long consumers = 0;
    long pending = 0;
    long indexed = 0;
    try (ElementWalk walk = elements.walk(StreamNames.GROUPS, StreamNames.GROUPS_END)) {
      for (; sampled < SAMPLED_GROUPS && walk.next(); sampled++) {
        consumers += ByteBuffer.wrap(walk.value()).getLong(CONSUMERS_AT);
        long ofGroup = ByteBuffer.wrap(walk.value()).getLong(PENDING_AT);
        pending += ofGroup;
        indexed += walk.value().length > OpenGroup.VALUE_BYTES ? ofGroup : 0;
      }
    }
    consumers = consumers * groups / Math.max(1, sampled);
    pending = pending * groups / Math.max(1, sampled);
    return List.of(entries, new StreamRows(StreamNames.GROUPS[0], groups),
        new StreamRows(StreamNames.CONSUMER_NUMBER, consumers),
        new StreamRows(StreamNames.CONSUMER, consumers),
        new StreamRows(StreamNames.PENDING, pending),
        new StreamRows(StreamNames.PENDING_OF_CONSUMER, pending),
        new StreamRows(StreamNames.DELIVERY, indexed * groups / Math.max(1, sampled)));
  }
}
