package io.pika.proxy.rdb;

import io.pika.proxy.rdb.StreamDump.Consumer;
import io.pika.proxy.rdb.StreamDump.Entry;
import io.pika.proxy.rdb.StreamDump.Facts;
import io.pika.proxy.rdb.StreamDump.Group;
import io.pika.proxy.rdb.StreamDump.Id;
import io.pika.proxy.rdb.StreamDump.Pending;
import io.pika.proxy.rdb.StreamDump.Sink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads what {@link StreamWriter} writes, and the forms before and after it, and hands it on as it comes. */
public final class StreamReader {
  /** More than XADD takes. An entry is counted when it is whole, and a megabyte that is compressed holds fifty million empty fields. */
  private static final int MAX_FIELDS = 1 << 19;

  private static final int ID_BYTES = 16;

  private final RdbReader in;
  private final Sink sink;
  private final RdbType type;
  private Id first = Id.ZERO;
  private Id last = Id.ZERO;
  private long length;

  private StreamReader(RdbType type, RdbReader in, Sink sink) {
    this.type = type;
    this.in = in;
    this.sink = sink;
  }

  /** What follows the type. */
  public static void read(RdbType type, RdbReader in, Sink sink) {
    new StreamReader(type, in, sink).read(type != RdbType.STREAM_LISTPACKS);
  }

  private void read(boolean second) {
    for (long left = in.takeCount(); left > 0; left--) {
      Id base = takeRawId(in.takePack());
      readNode(base, new Listpack(in.takePack()));
    }
    Facts facts = takeFacts(second);
    if (facts.length() != length || last.compareTo(facts.last()) > 0) {
      throw new DamagedException("wrong stream length or last ID");
    }
    sink.facts(facts);
    for (long left = in.takeCount(); left > 0; left--) {
      readGroup(facts, second);
    }
    if (isAtLeast(RdbType.STREAM_LISTPACKS_4)) {
      skipProducers();
    }
  }

  private boolean isAtLeast(RdbType form) {
    return type.code() >= form.code();
  }

  /** {@code | duration | max size | count | producer | count | its ID | stream ID | ... | added | duplicates |} */
  private void skipProducers() {
    in.takeLength();
    in.takeLength();
    for (long producers = in.takeCount(); producers > 0; producers--) {
      in.takeString();
      for (long ids = in.takeCount(); ids > 0; ids--) {
        in.takeString();
        takeId();
        in.countSkipped(UnsupportedPart.IDEMPOTENCY_IDS);
      }
    }
    in.takeLength();
    in.takeLength();
  }

  private void readNode(Id base, Listpack items) {
    long live = items.nextLong();
    long deleted = items.nextLong();
    List<byte[]> fields = takeFields(items);
    if (items.nextLong() != 0) {
      throw new DamagedException("invalid stream node header");
    }
    while (items.hasNext()) {
      long flags = items.nextLong();
      Entry entry = takeEntry(base, fields, (flags & StreamWriter.SAME_FIELDS) != 0, items);
      account(entry);
      if ((flags & StreamWriter.DELETED) != 0) {
        deleted--;
      } else {
        live--;
        give(entry);
      }
    }
    if (live != 0 || deleted != 0) {
      throw new DamagedException("wrong entry count in a stream node");
    }
  }

  private static long takeFieldCount(Listpack items) {
    long count = items.nextLong();
    if (count > MAX_FIELDS) {
      throw new DamagedException("more than " + MAX_FIELDS + " fields in a stream entry");
    }
    return count;
  }

  private static List<byte[]> takeFields(Listpack items) {
    List<byte[]> fields = new ArrayList<>();
    for (long left = takeFieldCount(items); left > 0; left--) {
      fields.add(items.next());
    }
    return fields;
  }

  private static Entry takeEntry(Id base, List<byte[]> nodeFields, boolean sameFields, Listpack items) {
    Id id = new Id(base.ms() + items.nextLong(), base.sequence() + items.nextLong());
    long count = sameFields ? nodeFields.size() : takeFieldCount(items);
    List<byte[]> fieldsAndValues = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      fieldsAndValues.add(sameFields ? nodeFields.get((int) i) : items.next());
      fieldsAndValues.add(items.next());
    }
    if (count < 1 || items.nextLong() != StreamWriter.itemsOf(count, sameFields)) {
      throw new DamagedException("wrong length of a stream entry");
    }
    return new Entry(id, fieldsAndValues);
  }

  private void give(Entry entry) {
    boolean ascends = last.compareTo(entry.id()) < 0;
    if (!ascends) {
      throw new DamagedException("stream IDs are not in ascending order");
    }
    first = length == 0 ? entry.id() : first;
    last = entry.id();
    length++;
    sink.entry(entry);
  }

  /** One that was deleted as well: it takes as much work. */
  private void account(Entry entry) {
    long bytes = 0;
    for (byte[] item : entry.fieldsAndValues()) {
      bytes += item.length + Integer.BYTES;
    }
    in.account(bytes);
  }

  private Facts takeFacts(boolean second) {
    long told = in.takeLength();
    Id toldLast = takeId();
    if (!second) {
      return new Facts(told, toldLast, first, Id.ZERO, told);
    }
    takeId();
    Id largestDeleted = takeId();
    return new Facts(told, toldLast, first, largestDeleted, in.takeLength());
  }

  private void readGroup(Facts facts, boolean second) {
    byte[] name = in.takeString();
    Id groupLast = takeId();
    long read = second ? in.takeLength() : distance(facts, groupLast);
    sink.group(new Group(name, groupLast, read));
    long pending = in.takeCount();
    for (long left = pending; left > 0; left--) {
      Id id = takeRawId(in.take(ID_BYTES));
      in.account(ID_BYTES);
      sink.pending(new Pending(id, in.takeLong(), in.takeLength()));
    }
    for (long left = in.takeCount(); left > 0; left--) {
      byte[] consumer = in.takeString();
      sink.consumer(new Consumer(consumer, in.takeLong()));
      if (isAtLeast(RdbType.STREAM_LISTPACKS_3)) {
        sink.active(in.takeLong());
      }
      pending -= readOwned();
    }
    for (long left = isAtLeast(RdbType.STREAM_LISTPACKS_5) ? in.takeCount() : 0; left > 0; left--) {
      if (!sink.released(takeRawId(in.take(ID_BYTES)))) {
        in.countSkipped(UnsupportedPart.RELEASED_PENDING);
      }
      pending--;
    }
    if (pending != 0) {
      throw new DamagedException("pending entries have no consumer");
    }
  }

  private long readOwned() {
    long count = in.takeCount();
    for (long left = count; left > 0; left--) {
      if (!sink.owned(takeRawId(in.take(ID_BYTES)))) {
        throw new DamagedException("a consumer owns an entry that is not pending");
      }
    }
    return count;
  }

  /** How many entries a group has read that is at an ID, as far as one can tell, where that was not written down. */
  private static long distance(Facts facts, Id id) {
    if (facts.added() == 0) {
      return 0;
    }
    int toLast = id.compareTo(facts.last());
    if (toLast == 0 || facts.length() == 0 && toLast < 0) {
      return facts.added();
    }
    int toFirst = id.compareTo(facts.first());
    if (toLast > 0 || toFirst > 0) {
      return StreamDump.UNKNOWN;
    }
    return facts.added() - facts.length() + (toFirst == 0 ? 1 : 0);
  }

  private Id takeId() {
    return new Id(in.takeLength(), in.takeLength());
  }

  private static Id takeRawId(byte[] bytes) {
    if (bytes.length != ID_BYTES) {
      throw new DamagedException("invalid stream ID");
    }
    return new Id(bigEndian(Arrays.copyOf(bytes, 8)), bigEndian(Arrays.copyOfRange(bytes, 8, ID_BYTES)));
  }

  private static long bigEndian(byte[] bytes) {
    return ByteBuffer.wrap(bytes).getLong();
  }
}
