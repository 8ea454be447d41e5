package io.pika.node.type.stream;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.type.BulkDelete;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Deletes many entries from the pending lists of a consumer group, through {@link BulkDelete}. The caller updates the counts. */
final class PendingDeletes {
  private final Elements elements;
  private final long group;
  private final BulkDelete ofGroup;
  private final Map<Long, BulkDelete> byConsumer = new TreeMap<>();

  PendingDeletes(Elements elements, long group) {
    this.elements = elements;
    this.group = group;
    this.ofGroup = new BulkDelete(elements);
  }

  /**
   * Deletes an entry from the lists of the group and of its consumer.
   *
   * @param id greater than all added before
   */
  void add(StreamId id, long consumer) {
    ofGroup.add(StreamNames.pending(group, id));
    if (consumer != Pending.NOBODY) {
      byConsumer.computeIfAbsent(consumer, _ -> new BulkDelete(elements))
          .add(StreamNames.pendingOf(group, consumer, id));
    }
  }

  void flush() {
    ofGroup.flush();
    byConsumer.values().forEach(BulkDelete::flush);
  }

  /** Deletes from the group's list every entry that is in a consumer's list, and tells of each beforehand. */
  void deleteFromGroup(StreamNames.Range consumerList, Consumer<StreamId> deleting) {
    List<byte[]> page = page(consumerList.from(), consumerList.to());
    while (!page.isEmpty()) {
      for (byte[] name : page) {
        StreamId id = StreamNames.idOf(name);
        deleting.accept(id);
        ofGroup.add(StreamNames.pending(group, id));
      }
      page = page(StreamNames.after(page.getLast()), consumerList.to());
    }
    ofGroup.flush();
  }

  private List<byte[]> page(byte[] from, byte[] to) {
    List<byte[]> names = new ArrayList<>();
    try (ElementWalk walk = elements.walk(from, to)) {
      while (names.size() < BulkDelete.WINDOW_NAMES && walk.next()) {
        names.add(walk.name());
      }
    }
    return names;
  }
}
