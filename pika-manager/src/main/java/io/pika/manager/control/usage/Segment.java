package io.pika.manager.control.usage;

import io.pika.core.meta.Entry;
import io.pika.core.meta.KeyRange;
import io.pika.core.rpc.UsageDay;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Records of one day that move to the object store together. They are few enough for one transaction to delete them and index their
 * object, so each record is counted in exactly one place. They are in key order, so a tenant's records are in few segments.
 *
 * <pre>| version 1 | zlib stream of (length varint, UsageDay) ... |</pre>
 */
public final class Segment {
  private static final int VERSION = 1;

  private final int day;
  private final List<Entry> entries;

  /** Gets the content of an archived segment. It blocks, and throws if the object is missing or damaged. */
  public interface Reader {
    byte[] read(String object) throws IOException;
  }

  Segment(int day, List<Entry> entries) {
    this.day = day;
    this.entries = List.copyOf(entries);
  }

  /** Since the Unix epoch. */
  public int day() {
    return day;
  }

  List<Entry> entries() {
    return entries;
  }

  /** The day's records after this segment. */
  KeyRange rest() {
    return UsageRecords.days(day, null).behind(entries.getLast().key());
  }

  int firstTenant() {
    return record(entries.getFirst()).getTable().getTenant();
  }

  int lastTenant() {
    return record(entries.getLast()).getTable().getTenant();
  }

  private static UsageDay record(Entry entry) {
    return UsageRecords.decode(entry.value(), UsageDay.parser());
  }

  public byte[] encode() throws IOException {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    content.write(VERSION);
    try (OutputStream out = new DeflaterOutputStream(content)) {
      for (Entry entry : entries) {
        record(entry).writeDelimitedTo(out);
      }
    }
    return content.toByteArray();
  }

  static void decode(byte[] content, Consumer<UsageDay> visitor) throws IOException {
    if (content.length == 0 || content[0] != VERSION) {
      throw new IOException("archived usage has an unknown format; start a newer manager");
    }
    try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(content, 1, content.length - 1))) {
      for (UsageDay next = UsageDay.parseDelimitedFrom(in); next != null; next = UsageDay
          .parseDelimitedFrom(in)) {
        visitor.accept(next);
      }
    }
  }
}
