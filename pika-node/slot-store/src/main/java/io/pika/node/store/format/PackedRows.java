package io.pika.node.store.format;

import io.pika.node.store.api.ElementSnapshot;
import io.pika.node.store.api.ElementWalk;
import io.pika.node.store.api.Entry;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a small collection: a {@link PackedEntry} with a command's changes. It is immutable, and thus its own snapshot. A change
 * copies only references; the bytes are copied once, by {@link #pack}. A hot path.
 */
public final class PackedRows implements ElementSnapshot {
  /** Every change logs the whole entry, which these limits keep cheap. They are not part of the format. */
  public static final int MAX_ELEMENTS = 32;
  public static final int MAX_BYTES = 3 << 10;
  /** For a list that loses elements. It is probably a queue, whose pushes and pops log far less with separate rows. */
  private static final int MAX_QUEUE_BYTES = 256;
  private static final int NONE = -1;
  private static final Row[] UNCHANGED = IntStream.range(0, 2 << Byte.SIZE)
      .mapToObj(row -> new Row(row, Layout.NO_VALUE, Layout.NO_VALUE)).toArray(Row[]::new);
  public static final PackedRows EMPTY = of(
      allocate(new byte[Layout.HEAD_BYTES], PackedEntry.PLAIN, 0, PackedEntry.OWN_AT + 1));

  private final PackedEntry base;
  private final Row[] rows;
  private final int count;

  /** Either the number of a row of the base, or {@link #NONE} with a name and a value. */
  @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
  private record Row(int inBase, byte[] name, byte[] value) {}

  private PackedRows(PackedEntry base, Row[] rows, int count) {
    this.base = base;
    this.rows = rows;
    this.count = count;
  }

  /** The rows of a whole entry that {@linkplain Layout#isPacked is packed}. */
  public static PackedRows of(byte[] entry) {
    PackedEntry base = new PackedEntry(entry);
    return new PackedRows(base, UNCHANGED, base.count());
  }

  public int count() {
    return count;
  }

  public byte[] name(int index) {
    Row row = rows[index];
    return row.inBase == NONE ? row.name : base.name(row.inBase);
  }

  public byte[] value(int index) {
    Row row = rows[index];
    return row.inBase == NONE ? row.value : base.value(row.inBase);
  }

  public boolean has(byte[] name) {
    return search(name) >= 0;
  }

  public byte @Nullable [] get(byte[] name) {
    int index = search(name);
    return index < 0 ? null : value(index);
  }

  public byte @Nullable [] random(byte[] from, byte @Nullable [] to, RandomGenerator random) {
    int start = ceiling(from);
    int end = ceiling(to);
    return start < end ? name(random.nextInt(start, end)) : null;
  }

  @Override
  public ElementWalk walk(byte[] from, byte @Nullable [] to) {
    int start = ceiling(from);
    return new Walk(start - 1, 1, ceiling(to) - start);
  }

  @Override
  public ElementWalk walkBack(byte[] from, byte @Nullable [] to) {
    int end = ceiling(to);
    return new Walk(end, -1, end - ceiling(from));
  }

  @Override
  public void close() {
    // It holds only heap memory.
  }

  public PackedRows with(byte[] name, byte[] value) {
    int found = search(name);
    int index = found < 0 ? ~found : found;
    PackedRows changed = splice(index, found < 0 ? index : index + 1, 1);
    changed.rows[index] = new Row(NONE, name, value);
    return changed;
  }

  public PackedRows without(byte[] name) {
    int index = search(name);
    return index < 0 ? this : splice(index, index + 1, 0);
  }

  public PackedRows without(byte[] from, byte @Nullable [] to) {
    int start = ceiling(from);
    return splice(start, Math.max(start, ceiling(to)), 0);
  }

  private PackedRows splice(int start, int end, int inserted) {
    Row[] changed = new Row[count - (end - start) + inserted];
    System.arraycopy(rows, 0, changed, 0, start);
    System.arraycopy(rows, end, changed, start + inserted, count - end);
    return new PackedRows(base, changed, changed.length);
  }

  private int ceiling(byte @Nullable [] name) {
    if (name == null) {
      return count;
    }
    int index = name.length == 0 ? 0 : search(name);
    return index < 0 ? ~index : index;
  }

  /** The index of a name, or the complement of its insertion point. */
  private int search(byte[] name) {
    int low = 0;
    int high = count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      Row row = rows[middle];
      int order = row.inBase == NONE
          ? Arrays.compareUnsigned(row.name, name)
          : base.compare(row.inBase, name);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return ~low;
  }

  /**
   * Returns an entry that contains these rows, or null if they must be stored separately.
   *
   * @param head the collection's entry without rows
   */
  public byte @Nullable [] pack(byte[] head) {
    if (Layout.hasCleanup(head)) {
      return null;
    }
    return switch (head[0]) {
      case Entry.HASH, Entry.LIST, Entry.SET -> encode(head, PackedEntry.PLAIN, count);
      case Entry.ZSET -> count % 2 == 0 ? encode(head, PackedEntry.SCORED, count / 2) : null;
      default -> null;
    };
  }

  private byte @Nullable [] encode(byte[] head, byte format, int stored) {
    int offsetAt = PackedEntry.OWN_AT + head.length - Layout.HEAD_BYTES + 1;
    int orderAt = offsetAt + Short.BYTES * (2 * stored + 1);
    int at = orderAt + count - stored;
    long length = at;
    for (int i = 0; i < stored; i++) {
      Row row = rows[i];
      if (base.isDerived(row.inBase)) {
        return null;
      }
      length += row.inBase == NONE ? (long) row.name.length + row.value.length : base.length(row.inBase);
    }
    boolean isQueue = head[0] == Entry.LIST && count < base.count();
    if (stored > MAX_ELEMENTS || length > (isQueue ? MAX_QUEUE_BYTES : MAX_BYTES)) {
      return null;
    }
    byte[] out = allocate(head, format, stored, (int) length);
    for (int i = 0; i < stored; i++, offsetAt += 2 * Short.BYTES) {
      Row row = rows[i];
      int valueAt = at + (row.inBase == NONE ? row.name.length : base.nameLength(row.inBase));
      PackedEntry.U16.set(out, offsetAt, (char) at);
      PackedEntry.U16.set(out, offsetAt + Short.BYTES, (char) valueAt);
      if (row.inBase == NONE) {
        System.arraycopy(row.name, 0, out, at, row.name.length);
        System.arraycopy(row.value, 0, out, valueAt, row.value.length);
        at = valueAt + row.value.length;
      } else {
        base.copy(row.inBase, out, at);
        at += base.length(row.inBase);
      }
    }
    PackedEntry.U16.set(out, offsetAt, (char) at);
    return format == PackedEntry.PLAIN || writeScoreOrder(out, orderAt, stored) ? out : null;
  }

  private static byte[] allocate(byte[] head, byte format, int stored, int length) {
    int own = head.length - Layout.HEAD_BYTES;
    byte[] out = new byte[length];
    System.arraycopy(head, 0, out, 0, Layout.HEAD_BYTES);
    out[Layout.FLAGS_AT] |= Layout.PACKED;
    out[PackedEntry.FORMAT_AT] = format;
    PackedEntry.U16.set(out, PackedEntry.FORMAT_AT + 1, (char) own);
    System.arraycopy(head, Layout.HEAD_BYTES, out, PackedEntry.OWN_AT, own);
    out[PackedEntry.OWN_AT + own] = (byte) stored;
    return out;
  }

  /** Returns false unless the second half of the rows can be derived from the first half. */
  private boolean writeScoreOrder(byte[] out, int orderAt, int stored) {
    PackedEntry written = new PackedEntry(out);
    byte[] movedTo = new byte[base.count()];
    Arrays.fill(movedTo, (byte) NONE);
    for (int i = 0; i < stored; i++) {
      if (!written.isMemberRow(i)) {
        return false;
      }
      if (rows[i].inBase != NONE) {
        movedTo[rows[i].inBase] = (byte) i;
      }
    }
    for (int i = stored; i < count; i++) {
      int known = base.isDerived(rows[i].inBase) ? movedTo[base.source(rows[i].inBase)] : NONE;
      int source = known == NONE ? findSource(written, stored, i) : known;
      if (source == NONE) {
        return false;
      }
      out[orderAt + i - stored] = (byte) source;
    }
    return true;
  }

  private int findSource(PackedEntry written, int stored, int index) {
    byte[] name = name(index);
    if (name.length >= PackedEntry.SCORE_PREFIX_BYTES && name[0] == PackedEntry.SCORE_ROW
        && value(index).length == 0) {
      for (int i = 0; i < stored; i++) {
        if (written.compareByScore(i, name) == 0) {
          return i;
        }
      }
    }
    return NONE;
  }

  private final class Walk implements ElementWalk.InMemory {
    private final int step;
    private int index;
    private int left;

    Walk(int index, int step, int left) {
      this.index = index;
      this.step = step;
      this.left = left;
    }

    @Override
    public boolean next() {
      if (left <= 0) {
        return false;
      }
      left--;
      index += step;
      return true;
    }

    @Override
    public byte[] name() {
      return PackedRows.this.name(index);
    }

    @Override
    public byte[] value() {
      return PackedRows.this.value(index);
    }

    @Override
    public int remaining() {
      return Math.max(left, 0);
    }

    @Override
    public int maxBytes(int elements) {
      int bytes = 0;
      for (int i = 1; i <= elements; i++) {
        Row row = rows[index + i * step];
        // A derived row is shorter than its source.
        bytes += row.inBase == NONE
            ? row.name.length + row.value.length
            : base.length(base.isDerived(row.inBase) ? base.source(row.inBase) : row.inBase);
      }
      return bytes;
    }

    @Override
    public void readName(int skippedBytes, Sink sink) {
      Row row = rows[index];
      if (row.inBase == NONE) {
        sink.accept(row.name, skippedBytes, row.name.length);
      } else {
        base.readName(row.inBase, skippedBytes, sink);
      }
    }

    @Override
    public void readValue(Sink sink) {
      Row row = rows[index];
      if (row.inBase == NONE) {
        sink.accept(row.value, 0, row.value.length);
      } else {
        base.readValue(row.inBase, sink);
      }
    }

    @Override
    public void close() {
      left = 0;
    }
  }
}
