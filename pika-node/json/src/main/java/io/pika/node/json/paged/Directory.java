package io.pika.node.json.paged;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The parts of a large array or object, which is never empty. They lie in a chain of rows whose boundaries stay in place, so a change rewrites one.
 *
 * <pre>| next row u32, or 0 | opening length u32 | opening, in the first row | parts |</pre>
 *
 * @param opening the text before the first child, such as {@code "items":[}
 */
@SuppressWarnings("ArrayRecordComponent") // Directories are never compared.
record Directory(byte[] opening, List<Part> parts, List<Integer> rows) {
  private static final byte[] NO_OPENING = {};

  static Directory read(RowReader reader, int first) {
    byte[] opening = NO_OPENING;
    List<Part> parts = new ArrayList<>();
    List<Integer> rows = new ArrayList<>();
    for (int number = first; number != 0;) {
      ByteBuffer in = reader.read(number).content();
      rows.add(number);
      int next = in.getInt();
      byte[] text = new byte[in.getInt()];
      in.get(text);
      opening = number == first ? text : opening;
      parts.add(Part.read(in, isObject(opening), number == first ? 0 : number));
      while (in.hasRemaining()) {
        parts.add(Part.read(in, isObject(opening), 0));
      }
      number = next;
    }
    return new Directory(opening, parts, rows);
  }

  private static boolean isObject(byte[] opening) {
    return opening[opening.length - 1] == '{';
  }

  boolean isObject() { return isObject(opening); }

  static void write(RowChanges changes, int first, byte[] opening, List<Part> parts) {
    List<List<Part>> groups = groups(parts);
    int number = first;
    for (int i = 0; i < groups.size(); i++) {
      int next = 0;
      if (i + 1 < groups.size()) {
        int stored = groups.get(i + 1).getFirst().directoryRow();
        next = stored == 0 ? changes.newNumber() : stored;
      }
      changes.add(number, encode(next, i == 0 ? opening : NO_OPENING, groups.get(i)));
      number = next;
    }
  }

  private static List<List<Part>> groups(List<Part> parts) {
    List<List<Part>> groups = new ArrayList<>();
    int from = 0;
    for (int i = 1; i <= parts.size(); i++) {
      if (i == parts.size() || parts.get(i).directoryRow() != 0) {
        split(parts.subList(from, i), groups);
        from = i;
      }
    }
    return groups;
  }

  private static void split(List<Part> parts, List<List<Part>> groups) {
    int limit = Row.limitFor(bytes(parts));
    int from = 0;
    int bytes = 0;
    for (int i = 0; i < parts.size(); i++) {
      if (i > from && bytes + parts.get(i).bytes() > limit) {
        groups.add(parts.subList(from, i));
        from = i;
        bytes = 0;
      }
      bytes += parts.get(i).bytes();
    }
    groups.add(parts.subList(from, parts.size()));
  }

  private static int bytes(List<Part> parts) {
    return parts.stream().mapToInt(Part::bytes).sum();
  }

  private static Row encode(int next, byte[] opening, List<Part> parts) {
    int containers = opening.length == 0 ? 0 : 1;
    ByteBuffer out = Row.allocate(opening.length + containers, containers,
        2 * Integer.BYTES + opening.length + bytes(parts));
    out.putInt(next).putInt(opening.length).put(opening);
    parts.forEach(part -> part.write(out));
    return new Row(out);
  }
}
