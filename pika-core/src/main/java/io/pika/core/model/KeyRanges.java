package io.pika.core.model;

import io.pika.core.bytes.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Range partitioning: each slot owns one interval of keys, or none after it was merged away. A slot's start never increases, which SCAN
 * cursors rely on.
 *
 * <pre>
 * | format u8 | count u16 | (slot u16, key)... | count u16 | (retired slot u16, successor u16)... | change |
 * key:    | length u16 | bytes | manual u8 |
 * change: | '-' |, | 's' | key |, or | 'm' | source u16 | target u16 | length u16 | phase |
 * </pre>
 *
 * @param ranges in key order; the first starts at the empty key
 * @param retired for each slot without a range, the slot that took its keys
 */
public record KeyRanges(List<Range> ranges, Map<Integer, Integer> retired, @Nullable RangeChange change)
    implements
      Partitioner {
  /** With {@link #MAX_BOUNDARY_BYTES}, keeps a table's record within one etcd request. */
  public static final int MAX_RANGES = 1024;
  public static final int MAX_BOUNDARY_BYTES = 256;
  private static final int FORMAT_VERSION = 1;

  /** Ends where the next one starts. */
  public record Range(Bytes start, int slot, Boundary boundary) {}

  /** Who chose the start of a range. Automatic merges leave manual boundaries alone. */
  public enum Boundary {
    MANUAL, AUTOMATIC
  }

  public KeyRanges {
    ranges = List.copyOf(ranges);
    retired = Collections.unmodifiableMap(new TreeMap<>(retired));
    if (ranges.isEmpty() || ranges.getFirst().start().array().length > 0) {
      throw new IllegalArgumentException("the first range must start at the empty key");
    }
    for (int i = 1; i < ranges.size(); i++) {
      if (ranges.get(i - 1).start().compareTo(ranges.get(i).start()) >= 0) {
        throw new IllegalArgumentException("ranges are not in key order");
      }
    }
  }

  /**
   * The ranges of a new table.
   *
   * @throws IllegalArgumentException with a message for the user
   */
  public static KeyRanges splitAt(List<Bytes> boundaries) {
    List<Range> ranges = new ArrayList<>(List.of(new Range(Bytes.EMPTY, 0, Boundary.MANUAL)));
    for (Bytes boundary : new TreeSet<>(boundaries)) {
      checkBoundary(boundary);
      ranges.add(new Range(boundary, ranges.size(), Boundary.MANUAL));
    }
    if (ranges.size() > MAX_RANGES) {
      throw new IllegalArgumentException("a table has at most " + MAX_RANGES + " ranges");
    }
    return new KeyRanges(ranges, Map.of(), null);
  }

  /** Throws {@link IllegalArgumentException}, with a message for the user, if no range may start at this key. */
  public static void checkBoundary(Bytes key) {
    if (key.array().length == 0 || key.array().length > MAX_BOUNDARY_BYTES) {
      throw new IllegalArgumentException("a split key must have 1 to " + MAX_BOUNDARY_BYTES + " bytes");
    }
    if (!boundaryFor(key.array()).equals(key)) {
      throw new IllegalArgumentException("a split key must not continue after a hash tag");
    }
  }

  /** The longest prefix of a key at which a range may start. Keys that are equal up to the end of their hash tag are never separated. */
  public static Bytes boundaryFor(byte[] key) {
    return Bytes.of(Arrays.copyOf(key, Math.min(HashSlots.tagEnd(key), MAX_BOUNDARY_BYTES)));
  }

  @Override
  public int slot(byte[] bytes, int from, int to) {
    return ranges.get(indexOf(bytes, from, to)).slot();
  }

  @Override
  public int version() {
    return slots() + retired.size();
  }

  public boolean canSplit() {
    return ranges.size() < MAX_RANGES && slots() < Table.MAX_SLOTS;
  }

  @Override
  public int slots() {
    return ranges.size() + retired.size();
  }

  /** The position in {@link #ranges} of the range that contains the key. */
  public int indexOf(Bytes key) {
    return indexOf(key.array(), 0, key.array().length);
  }

  private int indexOf(byte[] bytes, int from, int to) {
    int low = 0;
    int high = ranges.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      byte[] start = ranges.get(middle).start().array();
      if (Arrays.compareUnsigned(start, 0, start.length, bytes, from, to) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /** The position of a slot's range, or of its successor's if it is retired; -1 for an unknown slot. */
  public int indexOfSlot(int slot) {
    int live = retired.getOrDefault(slot, slot);
    for (int i = 0; i < ranges.size(); i++) {
      if (ranges.get(i).slot() == live) {
        return i;
      }
    }
    return -1;
  }

  public KeySpan span(int index) {
    return new KeySpan(ranges.get(index).start(),
        index + 1 < ranges.size() ? ranges.get(index + 1).start() : Bytes.EMPTY);
  }

  /** The slots that can hold keys of the span, in key order. Always includes the slot of its start. */
  public List<Integer> slotsOf(KeySpan span) {
    int first = indexOf(span.start());
    int end = first + 1;
    while (end < ranges.size() && span.contains(ranges.get(end).start().array())) {
      end++;
    }
    return ranges.subList(first, end).stream().map(Range::slot).toList();
  }

  /** The slot that is being split; -1 if there is none. */
  public int splitParent() {
    return change instanceof RangeChange.Split(Bytes at, _) ? slot(at.array()) : -1;
  }

  /** See {@link Table#isClosed}. */
  boolean isClosed(int slot, int coming) {
    return coming > 0
        ? slot == splitParent()
        : change instanceof RangeChange.Merge merge && merge.closes(slot);
  }

  public KeyRanges with(@Nullable RangeChange next) {
    return new KeyRanges(ranges, retired, next);
  }

  /** The ranges after the pending change. A merge still has to empty its source. */
  public KeyRanges committed() {
    List<Range> after = new ArrayList<>(ranges);
    return switch (change) {
      case null -> this;
      case RangeChange.Split(Bytes at, Boundary boundary) -> {
        after.add(indexOf(at) + 1, new Range(at, slots(), boundary));
        yield new KeyRanges(after, retired, null);
      }
      case RangeChange.Merge merge -> {
        int left = Math.min(indexOfSlot(merge.source()), indexOfSlot(merge.target()));
        after.set(left, new Range(ranges.get(left).start(), merge.target(), ranges.get(left).boundary()));
        after.remove(left + 1);
        Map<Integer, Integer> successors = new TreeMap<>(retired);
        successors.replaceAll((slot, successor) -> successor == merge.source() ? merge.target() : successor);
        successors.put(merge.source(), merge.target());
        yield new KeyRanges(after, successors, merge.in(RangeChange.Phase.RETIRE));
      }
    };
  }

  public byte[] encode() {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeByte(FORMAT_VERSION);
      out.writeShort(ranges.size());
      for (Range range : ranges) {
        out.writeShort(range.slot());
        writeKey(out, range.start(), range.boundary());
      }
      out.writeShort(retired.size());
      for (Map.Entry<Integer, Integer> slot : retired.entrySet()) {
        out.writeShort(slot.getKey());
        out.writeShort(slot.getValue());
      }
      switch (change) {
        case null -> out.writeByte('-');
        case RangeChange.Split(Bytes at, Boundary boundary) -> {
          out.writeByte('s');
          writeKey(out, at, boundary);
        }
        case RangeChange.Merge merge -> {
          out.writeByte('m');
          out.writeShort(merge.source());
          out.writeShort(merge.target());
          out.writeUTF(merge.phase().name());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  public static KeyRanges decode(byte[] bytes) {
    try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      if (in.readByte() != FORMAT_VERSION) {
        throw new IllegalArgumentException("key ranges are from a newer version");
      }
      List<Range> ranges = new ArrayList<>();
      for (int left = in.readShort(); left > 0; left--) {
        int slot = in.readShort();
        ranges.add(new Range(readKey(in), slot, readBoundary(in)));
      }
      Map<Integer, Integer> retired = new TreeMap<>();
      for (int left = in.readShort(); left > 0; left--) {
        retired.put(in.readUnsignedShort(), in.readUnsignedShort());
      }
      RangeChange change = switch (in.readByte()) {
        case '-' -> null;
        case 's' -> new RangeChange.Split(readKey(in), readBoundary(in));
        case 'm' ->
          new RangeChange.Merge(in.readShort(), in.readShort(), RangeChange.Phase.valueOf(in.readUTF()));
        default -> throw new IllegalArgumentException("key ranges have an unknown change");
      };
      return new KeyRanges(ranges, retired, change);
    } catch (IOException e) {
      throw new IllegalArgumentException("key ranges are truncated", e);
    }
  }

  private static void writeKey(DataOutputStream out, Bytes key, Boundary boundary) throws IOException {
    out.writeShort(key.array().length);
    out.write(key.array());
    out.writeBoolean(boundary == Boundary.MANUAL);
  }

  private static Bytes readKey(DataInputStream in) throws IOException {
    byte[] key = new byte[in.readUnsignedShort()];
    in.readFully(key);
    return Bytes.of(key);
  }

  private static Boundary readBoundary(DataInputStream in) throws IOException {
    return in.readBoolean() ? Boundary.MANUAL : Boundary.AUTOMATIC;
  }
}
