package io.pika.manager.control.usage;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.TreeMap;

/** The rows of one query, oldest first. They are packed, because as objects they would take several times the memory. For one thread. */
public final class UsageReport implements Iterable<HourlyUsage.Row>, AutoCloseable {
  /** Nine varints. */
  private static final int MAX_ROW_BYTES = 90;
  /** An hour's buffer and its place in the map. */
  private static final int HOUR_BYTES = 128;

  private final List<Label> labels = new ArrayList<>();
  private final NavigableMap<Integer, ByteBuffer> hours = new TreeMap<>();
  private int size;
  private long bytes;
  private Runnable release = () -> {};

  /** Whom a row is about. */
  record Label(String tenant, String table) {
    static final Comparator<Label> ORDER = Comparator.comparing(Label::tenant).thenComparing(Label::table);
  }

  UsageReport() {}

  /** The rows of one hour keep their order. */
  void add(int hour, Label label, Amounts used) {
    if (labels.isEmpty() || !labels.getLast().equals(label)) {
      labels.add(label);
      bytes += Integer.BYTES;
    }
    ByteBuffer rows = withRoom(hour);
    // Reversed, the trailing zero bits of a round double cost nothing.
    for (long number : new long[]{labels.size() - 1, used.requestUnits(), used.computeMs(),
        Long.reverse(Double.doubleToRawLongBits(used.storedByteHours())), used.egressBytes(),
        Long.reverse(Double.doubleToRawLongBits(used.freeCost())), used.capacityUnitMs(), used.storeWrites(),
        used.storeReads()}) {
      putVarint(rows, number);
    }
    size++;
  }

  private ByteBuffer withRoom(int hour) {
    ByteBuffer rows = hours.get(hour);
    if (rows != null && rows.remaining() >= MAX_ROW_BYTES) {
      return rows;
    }
    ByteBuffer larger = rows == null
        ? ByteBuffer.allocate(MAX_ROW_BYTES)
        : ByteBuffer.allocate(rows.position() + rows.position() / 8 + MAX_ROW_BYTES).put(rows.flip());
    bytes += larger.capacity() + (rows == null ? HOUR_BYTES : -rows.capacity());
    hours.put(hour, larger);
    return larger;
  }

  private static void putVarint(ByteBuffer out, long number) {
    long left = number;
    for (; (left & ~0x7fL) != 0; left >>>= 7) {
      out.put((byte) (left | 0x80));
    }
    out.put((byte) left);
  }

  private static long varint(ByteBuffer in) {
    long number = 0;
    for (int shift = 0;; shift += 7) {
      byte next = in.get();
      number |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return number;
      }
    }
  }

  int size() {
    return size;
  }

  long bytes() {
    return bytes;
  }

  void whenClosed(Runnable action) {
    release = action;
  }

  @Override
  public Iterator<HourlyUsage.Row> iterator() {
    return new Iterator<>() {
      private final Iterator<Integer> nextHours = hours.keySet().iterator();
      private ByteBuffer rows = ByteBuffer.allocate(0);
      private int hour;

      @Override
      public boolean hasNext() {
        return rows.hasRemaining() || nextHours.hasNext();
      }

      @Override
      public HourlyUsage.Row next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        if (!rows.hasRemaining()) {
          hour = nextHours.next();
          rows = hours.getOrDefault(hour, rows).duplicate().flip();
        }
        Label label = labels.get((int) varint(rows));
        return new HourlyUsage.Row(Instant.ofEpochMilli(hour * Periods.HOUR_MS), label.tenant(),
            label.table(),
            new Amounts(varint(rows), varint(rows), Double.longBitsToDouble(Long.reverse(varint(rows))),
                varint(rows), Double.longBitsToDouble(Long.reverse(varint(rows))), varint(rows), varint(rows),
                varint(rows)));
      }
    };
  }

  /** Makes its memory available to other reports. */
  @Override
  public void close() {
    release.run();
    release = () -> {};
  }
}
