package io.pika.node.type.stream;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group's pending entries in the order in which XREADGROUP CLAIM takes them: the released ones first, then the longest idle. A group gets its
 * index with its first XNACK or CLAIM, so that other groups write no extra rows. Needs feature level 4.
 *
 * <pre>
 * row name: | 't' | group u64 | position |
 * position: | section u8: 0 released, 1 delivered | deliveredMs u64 | sequence u64 | id |
 * in the group's value: | version u8 = 1 | last sequence u64 | complete u8 | next id to index | first position of each section |
 * </pre>
 *
 * <p>Walks start at a section's first position, and so do not step over the deleted rows before it.
 */
final class DeliveryIndex {
  private static final int POSITION_BYTES = 1 + 2 * Long.BYTES + StreamId.BYTES;
  static final int BYTES = 2 + Long.BYTES + StreamId.BYTES + 2 * POSITION_BYTES;
  /** Older pending entries that one command adds, which keeps its log record small. */
  static final int BACKFILL_ROWS = 10_000;
  private static final byte VERSION = 1;
  private static final byte[] NO_VALUE = {};

  private final Elements elements;
  private final long group;
  private final Section released = new Section((byte) 0);
  private final Section delivered = new Section((byte) 1);
  private long lastSequence;
  /** Entries from here on may be missing, unless they have changed since the index began; null: it is complete. */
  private @Nullable StreamId backfillFrom;

  /** @param backfillFrom the first entry that is pending already; null: there is none */
  DeliveryIndex(Elements elements, long group, @Nullable StreamId backfillFrom) {
    this.elements = elements;
    this.group = group;
    this.backfillFrom = backfillFrom;
  }

  static DeliveryIndex read(Elements elements, long group, ByteBuffer in) {
    byte version = in.get();
    if (version != VERSION) {
      throw new IllegalStateException("delivery index " + version + " needs a newer version of the node");
    }
    DeliveryIndex index = new DeliveryIndex(elements, group, null);
    index.lastSequence = in.getLong();
    boolean complete = in.get() != 0;
    StreamId next = StreamId.read(in);
    index.backfillFrom = complete ? null : next;
    in.get(index.released.first).get(index.delivered.first);
    return index;
  }

  void write(ByteBuffer out) {
    out.put(VERSION).putLong(lastSequence).put((byte) (backfillFrom == null ? 1 : 0));
    (backfillFrom == null ? StreamId.ZERO : backfillFrom).write(out);
    out.put(released.findFirst()).put(delivered.findFirst());
  }

  /** Adds an entry after all others of its millisecond. Returns it as it must be stored. */
  Pending add(StreamId id, Pending entry) {
    Pending numbered = new Pending(entry.consumer(), entry.deliveredMs(), entry.deliveries(), ++lastSequence);
    sectionOf(numbered).add(id, numbered);
    return numbered;
  }

  void remove(StreamId id, Pending entry) {
    sectionOf(entry).remove(id, entry);
  }

  /** The rows of all entries that have a consumer, which the caller deletes. */
  StreamNames.Range takeDelivered() {
    StreamNames.Range rows = delivered.rows();
    delivered.first = delivered.end();
    return rows;
  }

  boolean isComplete() { return backfillFrom == null; }

  /** Adds some of the entries that were pending before the index began. Those of one millisecond are in the order of their ids. */
  void backfill() {
    if (backfillFrom == null) {
      return;
    }
    List<StreamId> ids = new ArrayList<>();
    List<Pending> entries = new ArrayList<>();
    try (ElementWalk walk = elements.walk(StreamNames.pending(group, backfillFrom),
        StreamNames.allPending(group).to())) {
      while (ids.size() < BACKFILL_ROWS && walk.next()) {
        ids.add(StreamNames.idOf(walk.name()));
        entries.add(Pending.decode(walk.value()));
      }
    }
    for (int i = 0; i < ids.size(); i++) {
      if (entries.get(i).sequence() == 0) {
        sectionOf(entries.get(i)).add(ids.get(i), entries.get(i));
      }
    }
    backfillFrom = ids.size() < BACKFILL_ROWS ? null : ids.getLast().next();
  }

  /** Visits the entries in order until the visitor returns false. It must not change the group. */
  void each(Predicate<StreamId> visitor) {
    if (released.each(visitor)) {
      delivered.each(visitor);
    }
  }

  void eachReleased(Predicate<StreamId> visitor) {
    released.each(visitor);
  }

  boolean hasReleased() {
    return !released.each(_ -> false);
  }

  private Section sectionOf(Pending entry) {
    return entry.isReleased() ? released : delivered;
  }

  private final class Section {
    private final byte number;
    /** No row is before it. Of an empty section, {@link #end}. */
    private byte[] first;
    private boolean firstRemoved;

    Section(byte number) {
      this.number = number;
      this.first = end();
    }

    /** A position after all of this section, and before all rows of the next. */
    private byte[] end() {
      byte[] end = new byte[POSITION_BYTES];
      end[0] = (byte) (number + 1);
      return end;
    }

    private byte[] position(StreamId id, Pending entry) {
      ByteBuffer position = ByteBuffer.allocate(POSITION_BYTES).put(number)
          .putLong(Math.max(0, entry.deliveredMs())).putLong(entry.sequence());
      id.write(position);
      return position.array();
    }

    private StreamNames.Range rows() {
      return new StreamNames.Range(StreamNames.delivery(group, first), StreamNames.delivery(group, end()));
    }

    void add(StreamId id, Pending entry) {
      byte[] position = position(id, entry);
      elements.add(StreamNames.delivery(group, position), NO_VALUE);
      first = Arrays.compareUnsigned(position, first) < 0 ? position : first;
    }

    void remove(StreamId id, Pending entry) {
      byte[] position = position(id, entry);
      elements.delete(StreamNames.delivery(group, position));
      firstRemoved |= Arrays.equals(position, first);
    }

    /** Returns whether the visitor has accepted all. */
    boolean each(Predicate<StreamId> visitor) {
      if (first[0] != number) {
        return true;
      }
      StreamNames.Range rows = rows();
      try (ElementWalk walk = elements.walk(rows.from(), rows.to())) {
        while (walk.next()) {
          if (!visitor.test(StreamNames.idOf(walk.name()))) {
            return false;
          }
        }
      }
      return true;
    }

    byte[] findFirst() {
      if (firstRemoved) {
        StreamNames.Range rows = rows();
        try (ElementWalk walk = elements.walk(rows.from(), rows.to())) {
          first = walk.next()
              ? Arrays.copyOfRange(walk.name(), walk.name().length - POSITION_BYTES, walk.name().length)
              : end();
        }
        firstRemoved = false;
      }
      return first;
    }
  }
}
