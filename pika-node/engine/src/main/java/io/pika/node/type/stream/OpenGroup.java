package io.pika.node.type.stream;

import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Elements;
import io.pika.node.type.BulkDelete;
import io.pika.node.type.Refusals;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group of consumers that read a stream together, opened by one command: each entry goes to one of them and is
 * pending until it is acknowledged. Counts are kept, so that nothing is walked but what is asked for.
 *
 * <pre>| number u64 | lastId | entriesRead i64 | pending u64 | firstPending | consumers u64 | lastConsumer u64 | {@link DeliveryIndex}, if any |</pre>
 *
 * <p>Each public method that changes something writes the group before it returns.
 */
public final class OpenGroup {
  /** {@link #entriesRead} where it is not known. */
  public static final long UNKNOWN = -1;

  /** Without an index. */
  static final int VALUE_BYTES = 2 * StreamId.BYTES + 5 * Long.BYTES;
  private static final byte[] NO_VALUE = {};
  /** A consumer that polls an empty stream would otherwise log a record with every read. */
  private static final long SEEN_RESOLUTION_MS = 100;

  private final OpenStream stream;
  private final byte[] name;
  private final long number;
  private StreamId lastId;
  private long entriesRead;
  private long pending;
  private final FirstPending first;
  private long consumers;
  private long lastConsumer;
  private final SortedMap<Long, OpenConsumer> open = new TreeMap<>();
  private @Nullable OpenConsumer reader;
  private @Nullable DeliveryIndex index;

  private OpenGroup(OpenStream stream, byte[] name, byte[] value) {
    this.stream = stream;
    this.name = name;
    ByteBuffer in = ByteBuffer.wrap(value);
    this.number = in.getLong();
    this.lastId = StreamId.read(in);
    this.entriesRead = in.getLong();
    this.pending = in.getLong();
    this.first = new FirstPending(StreamId.read(in));
    this.consumers = in.getLong();
    this.lastConsumer = in.getLong();
    this.index = in.hasRemaining() ? DeliveryIndex.read(stream.elements(), number, in) : null;
  }

  /** The group of that name; null: there is none. */
  public static @Nullable OpenGroup find(OpenStream stream, byte[] name) {
    byte[] value = stream.elements().get(StreamNames.group(name));
    return value == null ? null : new OpenGroup(stream, name, value);
  }

  /** Makes a group; one of the same name is a refusal. @param entriesRead or {@link #UNKNOWN} */
  public static void create(OpenStream stream, byte[] name, StreamId lastId, long entriesRead) {
    if (find(stream, name) != null) {
      throw Refusals.GROUP_EXISTS;
    }
    stream.elements().put(StreamNames.group(name), empty(stream.addGroup(), lastId, entriesRead));
  }

  /** A group that was dumped; null: there is one of that name. Written by {@link #endRestore}. */
  static @Nullable OpenGroup restore(OpenStream stream, byte[] name, StreamId lastId, long entriesRead) {
    return find(stream, name) == null
        ? new OpenGroup(stream, name, empty(stream.restoreGroup(), lastId, entriesRead))
        : null;
  }

  private static byte[] empty(long number, StreamId lastId, long entriesRead) {
    ByteBuffer value = ByteBuffer.allocate(VALUE_BYTES).putLong(number);
    lastId.write(value);
    value.putLong(entriesRead).putLong(0);
    FirstPending.NONE.write(value);
    return value.array();
  }

  /** All groups of a stream, in the order of their names. */
  public static void each(OpenStream stream, Consumer<OpenGroup> each) {
    try (ElementWalk walk = stream.elements().walk(StreamNames.GROUPS, StreamNames.GROUPS_END)) {
      while (walk.next()) {
        each.accept(new OpenGroup(stream, StreamNames.groupName(walk.name()), walk.value()));
      }
    }
  }

  public byte[] name() {
    return name;
  }

  /** The greatest id that was delivered. */
  public StreamId lastId() {
    return lastId;
  }

  /** How many of the stream's entries the group is past, or {@link #UNKNOWN}. */
  public long entriesRead() {
    return entriesRead;
  }

  public long pending() {
    return pending;
  }

  public long consumers() {
    return consumers;
  }

  /** How many entries are still to be delivered; null if it cannot be told without counting. */
  public @Nullable Long lag() {
    return EntriesRead.lag(stream, lastId, entriesRead);
  }

  /** Goes on behind another id. @param read or {@link #UNKNOWN} */
  public void setLastId(StreamId id, long read) {
    lastId = id;
    entriesRead = read;
    save();
    wakeClaimers();
  }

  /** Deletes the group with all that belongs to it. */
  public void destroy() {
    for (StreamNames.Range range : StreamNames.ofGroup(number)) {
      stream.deleteAll(range);
    }
    stream.elements().delete(StreamNames.group(name));
    stream.removeGroup();
  }

  /** Makes a consumer; false if there is one of that name. */
  public boolean createConsumer(byte[] consumer) {
    if (find(consumer) != null) {
      return false;
    }
    make(consumer).seen(stream.nowMs());
    save();
    return true;
  }

  /** A consumer asks for new entries. If there are none, Redis 7.4 still makes it and counts it as seen. */
  public void notePoll(byte[] consumer) {
    if (stream.rules() == StreamRules.REDIS_7_0 || stream.hasAfter(lastId)) {
      return;
    }
    OpenConsumer found = find(consumer);
    if (found == null) {
      seen(consumer);
      save();
    } else if (Math.abs(stream.nowMs() - found.seenMs()) >= SEEN_RESOLUTION_MS) {
      found.seen(stream.nowMs());
      write(found);
    }
  }

  /** Deletes a consumer with what is pending for it; returns how much that was. */
  public long deleteConsumer(byte[] consumer) {
    OpenConsumer found = find(consumer);
    if (found == null) {
      return 0;
    }
    StreamNames.Range range = pendingOf(found, StreamId.ZERO);
    if (found.pending() == pending) {
      stream.deleteAll(pendingFrom(StreamId.ZERO));
      if (index != null) {
        stream.deleteAll(index.takeDelivered());
      }
    } else {
      new PendingDeletes(elements(), number).deleteFromGroup(range, this::unindex);
    }
    first.removed(found.first().id());
    stream.deleteAll(range);
    elements().delete(StreamNames.consumerNumber(number, consumer));
    elements().delete(StreamNames.consumer(number, found.number));
    open.remove(found.number);
    pending -= found.pending();
    consumers--;
    save();
    return found.pending();
  }

  /** All consumers, in the order of their names. */
  public void eachConsumer(Consumer<StreamConsumer> each) {
    StreamNames.Range range = StreamNames.consumerNumbers(number);
    try (ElementWalk walk = elements().walk(range.from(), range.to())) {
      while (walk.next()) {
        OpenConsumer consumer = read(number(walk.value()));
        each.accept(new StreamConsumer(consumer.name, consumer.pending(), consumer.seenMs(),
            consumer.activeMs()));
      }
    }
  }

  /** Adds a pending entry that was dumped; whose it is comes later. */
  void restorePending(StreamId id, long deliveredMs, long deliveries) {
    put(id, new Pending(Pending.NOBODY, deliveredMs, deliveries));
    pending++;
    first.added(id);
  }

  /** Adds a consumer that was dumped; false: there is one of that name. */
  boolean restoreConsumer(byte[] consumer, long seenMs) {
    if (find(consumer) != null) {
      return false;
    }
    reader = make(consumer);
    reader.seen(seenMs);
    reader.active(seenMs);
    return true;
  }

  /** Gives the last consumer the active time that was dumped. */
  void restoreActive(long activeMs) {
    Objects.requireNonNull(reader).active(activeMs);
  }

  /** Gives a pending entry to the last consumer; false: it is not pending, or somebody has it. */
  boolean restoreOwned(StreamId id) {
    OpenConsumer owner = reader;
    Pending found = pending(id);
    if (owner == null || found == null || !found.isReleased()) {
      return false;
    }
    put(id, new Pending(owner.number, found.deliveredMs(), found.deliveries()));
    give(id, owner);
    return true;
  }

  /** Releases a pending entry that was dumped; false: it is not pending, has a consumer, or was released before. */
  boolean restoreReleased(StreamId id) {
    Pending found = pending(id);
    if (found == null || !found.isReleased() || found.sequence() != 0) {
      return false;
    }
    put(id, startIndex().add(id, Pending.released(found.deliveries())));
    return true;
  }

  /** Writes the group and its consumers. */
  void endRestore() {
    save();
  }

  /** Lets entries be pending no more; returns how many were. */
  public long acknowledge(List<StreamId> ids) {
    if (ids.size() >= BulkDelete.WINDOW_NAMES) {
      return acknowledgeInBulk(ids);
    }
    long acknowledged = 0;
    for (StreamId id : ids) {
      Pending found = pending(id);
      if (found != null) {
        forget(id, found);
        acknowledged++;
      }
    }
    if (acknowledged > 0) {
      save();
    }
    return acknowledged;
  }

  private long acknowledgeInBulk(List<StreamId> ids) {
    SortedMap<StreamId, Pending> found = new TreeMap<>();
    ids.forEach(id -> found.computeIfAbsent(id, this::pending));
    PendingDeletes deletes = new PendingDeletes(elements(), number);
    found.forEach((id, entry) -> {
      deletes.add(id, entry.consumer());
      first.removed(id);
      unindex(id, entry);
      if (!entry.isReleased()) {
        consumer(entry.consumer()).remove(id);
      }
    });
    deletes.flush();
    pending -= found.size();
    if (!found.isEmpty()) {
      save();
    }
    return found.size();
  }

  /** What becomes of entries that are delivered. */
  public enum Delivery {
    /** They are pending until they are acknowledged. */
    ACKNOWLEDGED,
    /** They are done with. */
    FORGOTTEN
  }

  /**
   * Delivers entries that nobody of the group has got yet. False if there are none: nothing has changed, but see
   * {@link #notePoll}.
   *
   * @param count at most; 0: all
   * @param each false: this one is the last
   */
  public boolean readNew(byte[] consumer, long count, Delivery delivery, Predicate<StreamEntry> each) {
    StreamId from = lastId.next();
    if (from == null || from.isAfter(stream.lastId())) {
      return false;
    }
    try (ElementWalk walk = stream.walk(from, StreamId.MAX)) {
      if (!walk.next()) {
        return false;
      }
      long receiver = seen(consumer).number;
      // After XGROUP SETID, or XCLAIM with FORCE.
      boolean perhapsPending = pending > 0;
      long read = 0;
      boolean goesOn;
      do {
        StreamEntry entry = OpenStream.entry(walk);
        advance(entry.id());
        goesOn = each.test(entry);
        if (delivery == Delivery.ACKNOWLEDGED) {
          Pending before = perhapsPending ? pending(entry.id()) : null;
          assign(entry.id(), new Pending(receiver, stream.nowMs(), 1), before);
        }
        read++;
      } while (goesOn && read != count && walk.next());
    }
    save();
    return true;
  }

  private void advance(StreamId id) {
    entriesRead = EntriesRead.after(stream, lastId, entriesRead, id);
    lastId = id;
  }

  /**
   * Delivers once more what is pending for a consumer.
   *
   * @param from inclusive
   * @param count at most; 0: all
   */
  public void readPending(byte[] consumer, StreamId from, long count, Consumer<StreamEntry> each) {
    OpenConsumer receiver = seen(consumer);
    StreamNames.Range range = pendingOf(receiver, from);
    try (ElementWalk walk = elements().walk(range.from(), range.to())) {
      for (long i = 0; (count == 0 || i < count) && walk.next(); i++) {
        StreamId id = StreamNames.idOf(walk.name());
        StreamEntry entry = stream.entry(id);
        Pending before = entry == null ? null : pending(id);
        if (entry != null && before != null) {
          put(id, reindex(id, before.redelivered(receiver.number, stream.nowMs()), before));
        }
        each.accept(entry == null ? new StreamEntry(id, null) : entry);
      }
    }
    save();
  }

  /** Lists pending entries in the order of their ids. */
  public void eachPending(PendingQuery query, Consumer<StreamPending> each) {
    byte[] consumer = query.consumer();
    OpenConsumer only = consumer == null ? null : find(consumer);
    StreamId from = only == null ? first.from(query.from()) : only.first().from(query.from());
    if (consumer != null && only == null || from.isAfter(query.to())) {
      return;
    }
    StreamNames.Range range = only == null ? pendingFrom(from) : pendingOf(only, from);
    byte[] last = only == null
        ? StreamNames.pending(number, query.to())
        : StreamNames.pendingOf(number, only.number, query.to());
    long left = query.count();
    try (ElementWalk walk = elements().walk(range.from(), StreamNames.after(last))) {
      while (left > 0 && walk.next()) {
        StreamId id = StreamNames.idOf(walk.name());
        Pending found = only == null ? Pending.decode(walk.value()) : pending(id);
        if (found != null && (found.isReleased() || found.isIdle(query.minIdleMs(), stream.nowMs()))) {
          each.accept(new StreamPending(id, found.isReleased() ? NO_VALUE : consumer(found.consumer()).name,
              found.deliveredMs(), found.deliveries(), found.isReleased()));
          left--;
        }
      }
    }
  }

  /** The first and the last pending entry's id; empty if nothing is pending. */
  public List<StreamId> pendingEdges() {
    if (pending <= 1) {
      return pending == 0 ? List.of() : List.of(first.id(), first.id());
    }
    StreamNames.Range all = pendingFrom(StreamId.ZERO);
    try (ElementWalk walk = elements().walkBack(all.from(), all.to())) {
      return walk.next() ? List.of(first.id(), StreamNames.idOf(walk.name())) : List.of();
    }
  }

  /** The commands that move pending entries between consumers. */
  public GroupClaims claims() {
    return new GroupClaims(stream, this);
  }

  /** Null until the group's first XNACK or XREADGROUP CLAIM. */
  @Nullable
  DeliveryIndex index() {
    return index;
  }

  /** Starts the index if there is none. The caller has checked the feature level, and saves the group. */
  DeliveryIndex startIndex() {
    if (index == null) {
      index = new DeliveryIndex(elements(), number, pending == 0 ? null : first.id());
    }
    return index;
  }

  /** The pending entries from an id on. Close it. */
  ElementWalk walkPending(StreamId from) {
    StreamNames.Range range = pendingFrom(from);
    return elements().walk(range.from(), range.to());
  }

  void advanceTo(StreamId id) {
    lastId = id.isAfter(lastId) ? id : lastId;
  }

  /** After a change that may give a blocked XREADGROUP CLAIM an entry, or an earlier time to look for one. */
  void wakeClaimers() {
    if (index != null) {
      stream.wakeReaders();
    }
  }

  public boolean isPending(StreamId id) {
    return pending > 0 && pending(id) != null;
  }

  @Nullable
  Pending pending(StreamId id) {
    byte[] found = elements().get(StreamNames.pending(number, id));
    return found == null ? null : Pending.decode(found);
  }

  /** Makes an entry pending, another consumer's, or nobody's. */
  void assign(StreamId id, Pending after, @Nullable Pending before) {
    if (before == null) {
      pending++;
      first.added(id);
      elements().add(StreamNames.pending(number, id), reindex(id, after, null).encode());
    } else {
      put(id, reindex(id, after, before));
    }
    boolean moves = before == null || before.consumer() != after.consumer();
    if (moves && before != null) {
      take(id, before.consumer());
    }
    if (!after.isReleased()) {
      OpenConsumer owner = consumer(after.consumer());
      owner.active(stream.nowMs());
      if (moves) {
        give(id, owner);
      }
    }
  }

  /** Returns the entry as it must be stored. */
  private Pending reindex(StreamId id, Pending after, @Nullable Pending before) {
    unindex(id, before);
    return index == null ? after : index.add(id, after);
  }

  private void unindex(StreamId id) {
    unindex(id, index == null ? null : pending(id));
  }

  private void unindex(StreamId id, @Nullable Pending entry) {
    if (index != null && entry != null) {
      index.remove(id, entry);
    }
  }

  private void give(StreamId id, OpenConsumer to) {
    elements().add(StreamNames.pendingOf(number, to.number, id), NO_VALUE);
    to.add(id);
  }

  private void take(StreamId id, long from) {
    if (from != Pending.NOBODY) {
      elements().delete(StreamNames.pendingOf(number, from, id));
      consumer(from).remove(id);
    }
  }

  private void put(StreamId id, Pending after) {
    elements().put(StreamNames.pending(number, id), after.encode());
  }

  void forget(StreamId id, Pending before) {
    elements().delete(StreamNames.pending(number, id));
    pending--;
    first.removed(id);
    unindex(id, before);
    take(id, before.consumer());
  }

  /** What is pending in the group from an id on. */
  private StreamNames.Range pendingFrom(StreamId from) {
    return new StreamNames.Range(StreamNames.pending(number, first.from(from)),
        StreamNames.allPending(number).to());
  }

  private StreamNames.Range pendingOf(OpenConsumer consumer, StreamId from) {
    return new StreamNames.Range(StreamNames.pendingOf(number, consumer.number, consumer.first().from(from)),
        StreamNames.after(StreamNames.pendingOf(number, consumer.number, StreamId.MAX)));
  }

  /** The consumer that reads or claims now, made if need be. A command has only one. */
  OpenConsumer seen(byte[] consumer) {
    if (reader == null) {
      OpenConsumer found = find(consumer);
      if (found == null) {
        stream.announce("xgroup-createconsumer");
      }
      reader = found == null ? make(consumer) : found;
      reader.seen(stream.nowMs());
    }
    return reader;
  }

  private OpenConsumer make(byte[] consumer) {
    lastConsumer++;
    consumers++;
    OpenConsumer made = OpenConsumer.make(lastConsumer, consumer);
    open.put(made.number, made);
    elements().put(StreamNames.consumerNumber(number, consumer),
        ByteBuffer.allocate(Long.BYTES).putLong(made.number).array());
    return made;
  }

  private @Nullable OpenConsumer find(byte[] consumer) {
    byte[] found = elements().get(StreamNames.consumerNumber(number, consumer));
    return found == null ? null : consumer(number(found));
  }

  private OpenConsumer consumer(long consumerNumber) {
    return open.computeIfAbsent(consumerNumber, this::read);
  }

  private OpenConsumer read(long consumerNumber) {
    byte[] value = elements().get(StreamNames.consumer(number, consumerNumber));
    if (value == null) {
      throw new IllegalStateException("a group has lost a consumer");
    }
    return OpenConsumer.decode(consumerNumber, value);
  }

  private static long number(byte[] value) {
    return ByteBuffer.wrap(value).getLong();
  }

  private Elements elements() {
    return stream.elements();
  }

  void save() {
    first.find(elements(), pendingFrom(StreamId.ZERO), pending);
    ByteBuffer value = ByteBuffer.allocate(VALUE_BYTES + (index == null ? 0 : DeliveryIndex.BYTES))
        .putLong(number);
    lastId.write(value);
    value.putLong(entriesRead).putLong(pending);
    first.id().write(value);
    value.putLong(consumers).putLong(lastConsumer);
    if (index != null) {
      index.write(value);
    }
    elements().put(StreamNames.group(name), value.array());
    for (OpenConsumer consumer : open.values()) {
      if (consumer.hasChanged()) {
        consumer.first().find(elements(), pendingOf(consumer, StreamId.ZERO), consumer.pending());
        write(consumer);
      }
    }
  }

  private void write(OpenConsumer consumer) {
    elements().put(StreamNames.consumer(number, consumer.number), consumer.encode(stream.featureLevel()));
  }
}
