package io.pika.manager.usage;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.pika.core.bytes.Bytes;
import io.pika.core.meta.KeyRange;
import io.pika.core.rpc.MeteredTable;
import io.pika.manager.store.Layout;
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
 * day/DAY/table/TENANT/TABLE       UsageDay
 * day/DAY/cursor/INCARNATION       UsageBatch with only the last recorded sequence number
 * </pre>
 */
final class UsageRecords {
  static final Bytes HEAD = key("head");
  static final KeyRange MONTHS = KeyRange.prefix(key("month/"));
  static final KeyRange SIZES = KeyRange.prefix(key("size/"));
  private static final byte VERSION = 1;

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

  static <T> T decode(Bytes value, Parser<T> parser) {
    if (value.size() == 0 || value.array()[0] != VERSION) {
      throw new IllegalStateException("a usage record has an unknown format; start a newer manager");
    }
    try {
      return parser.parseFrom(value.array(), 1, value.size() - 1);
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalStateException("a usage record is damaged", damaged);
    }
  }
}
