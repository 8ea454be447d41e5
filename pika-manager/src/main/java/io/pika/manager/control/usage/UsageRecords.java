package io.pika.manager.control.usage;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.pika.core.bytes.Bytes;
import io.pika.core.meta.Entry;
import io.pika.core.meta.KeyRange;
import io.pika.core.rpc.MeteredTable;
import io.pika.manager.metadata.store.Layout;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The ledger's keys below {@link Layout#USAGE}, with numbers in hexadecimal. Values are {@code | version 1 | protobuf |}.
 *
 * <pre>
 * head                             empty; written and compared by every transaction
 * month/TENANT                     UsageMonth
 * size/TABLE                       StoredSize; absent for an empty table
 * day/DAY/table/TENANT/TABLE       UsageDay; after a {@link Rollup} it may also have hours of earlier days
 * day/DAY/table/TENANT/TABLE/HOUR  UsageDay with one hour, until that hour is over; from feature level 3
 * day/DAY/archive/LAST/FIRST/NAME  no message: the object NAME has records of the tenants FIRST to LAST; from feature level 3
 * day/DAY/cursor/INCARNATION       UsageBatch with only the last recorded sequence number
 * </pre>
 *
 * The records of a table add up, wherever they are.
 */
final class UsageRecords {
  static final Bytes HEAD = key("head");
  static final KeyRange MONTHS = KeyRange.prefix(key("month/"));
  static final KeyRange SIZES = KeyRange.prefix(key("size/"));
  static final KeyRange DAYS = KeyRange.prefix(key("day/"));
  private static final byte VERSION = 1;
  static final Bytes NO_MESSAGE = Bytes.of(new byte[]{VERSION});
  /** The objects that the embedded store needs for an entry, besides its key and value. */
  private static final int ENTRY_OVERHEAD_BYTES = 210;

  /** An entry of the archive's index. */
  record Archived(int firstTenant, String object) {}

  private UsageRecords() {}

  static Bytes month(int tenant) {
    return key("month/" + hex(tenant));
  }

  static Bytes size(int table) {
    return key("size/" + hex(table));
  }

  static Bytes day(int day, MeteredTable table) {
    return key(tables(day) + hex(table.getTenant()) + "/" + hex(table.getId()));
  }

  static Bytes hour(int hour, MeteredTable table) {
    return Bytes.of(day(hour / Periods.HOURS_PER_DAY, table).utf8() + "/" + hex(hour));
  }

  /** The day's records of one tenant, or of all if null. */
  static KeyRange days(int day, @Nullable Integer tenant) {
    return KeyRange.prefix(key(tables(day) + (tenant == null ? "" : hex(tenant))));
  }

  static Bytes cursor(int day, long incarnation) {
    return key("day/" + hex(day) + "/cursor/" + HexFormat.of().toHexDigits(incarnation));
  }

  static KeyRange before(int day) {
    return new KeyRange(key("day/"), key("day/" + hex(day)));
  }

  static KeyRange since(int day) {
    return new KeyRange(key("day/" + hex(day)), DAYS.to());
  }

  static Bytes archive(Segment segment, String object) {
    return key(archives(segment.day()) + hex(segment.lastTenant()) + "/" + hex(segment.firstTenant()) + "/"
        + object);
  }

  /** The day's index entries whose last tenant is this or a later one. */
  static KeyRange archives(int day, int tenant) {
    return new KeyRange(key(archives(day) + hex(tenant)), KeyRange.prefix(key(archives(day))).to());
  }

  private static String archives(int day) {
    return "day/" + hex(day) + "/archive/";
  }

  static Archived archived(Entry entry) {
    checkVersion(entry.value());
    String[] parts = parts(entry.key());
    return new Archived(HexFormat.fromHexDigits(parts[3]), parts[4]);
  }

  /** For a key in {@link #DAYS}, as the next three methods. */
  static int dayOf(Bytes key) {
    return HexFormat.fromHexDigits(parts(key)[0]);
  }

  static boolean isTableRecord(Bytes key) {
    return parts(key)[1].equals("table");
  }

  static boolean isHourRecord(Bytes key) {
    return isTableRecord(key) && parts(key).length == 5;
  }

  private static String[] parts(Bytes key) {
    return key.utf8().substring(DAYS.from().size()).split("/", 5);
  }

  /** The heap that an entry takes in the embedded store. */
  static long footprint(Bytes key, Bytes value) {
    return (long) ENTRY_OVERHEAD_BYTES + key.size() + value.size();
  }

  private static String tables(int day) {
    return "day/" + hex(day) + "/table/";
  }

  private static String hex(int number) {
    return HexFormat.of().toHexDigits(number);
  }

  private static Bytes key(String name) {
    return Bytes.of(Layout.USAGE + name);
  }

  static Bytes encode(MessageLite record) {
    return Bytes.of(
        ByteBuffer.allocate(1 + record.getSerializedSize()).put(VERSION).put(record.toByteArray()).array());
  }

  private static void checkVersion(Bytes value) {
    if (value.size() == 0 || value.array()[0] != VERSION) {
      throw new IllegalStateException("a usage record has an unknown format; start a newer manager");
    }
  }

  static <T> T decode(Bytes value, Parser<T> parser) {
    checkVersion(value);
    try {
      return parser.parseFrom(value.array(), 1, value.size() - 1);
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalStateException("a usage record is damaged", damaged);
    }
  }
}
