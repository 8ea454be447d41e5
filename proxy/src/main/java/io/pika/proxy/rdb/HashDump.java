package io.pika.proxy.rdb;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Hashes in the RDB format: small ones as a listpack of fields and values in turn, others as they come.
 *
 * <pre>hash: | count of fields | field | value | ... |</pre>
 */
public final class HashDump {
  /** hash-max-listpack-entries. */
  public static final int PACKED_MAX = 512;
  /** hash-max-listpack-value. */
  public static final int PACKED_ITEM_MAX = 64;

  /** Takes the fields of a hash. */
  public interface ExpiringField {
    /** @param expireAtMs Unix time in milliseconds; 0: never */
    void accept(byte[] field, byte[] value, long expireAtMs);
  }

  private HashDump() {}

  /**
   * Writes type and value of a hash with field expiry, as {@link RdbType#HASH_METADATA}.
   *
   * @param earliestMs no field expires earlier
   */
  public static void writeExpiring(RdbWriter out, long size, long earliestMs,
      Consumer<ExpiringField> fields) {
    out.putType(RdbType.HASH_METADATA);
    out.putLittleEndian(earliestMs, Long.BYTES);
    out.putLength(size);
    fields.accept((field, value, expireAtMs) -> {
      out.putLength(expireAtMs == 0 ? 0 : expireAtMs - earliestMs + 1);
      out.putString(field);
      out.putString(value);
    });
  }

  /** Writes type and value. @param fieldsAndValues in turn @param bytesMax see {@link RdbWriter} */
  public static void write(RdbWriter out, long size, Items<byte[]> fieldsAndValues, long bytesMax) {
    byte[] packed = size <= PACKED_MAX
        ? ListpackWriter.packed(fieldsAndValues, PACKED_ITEM_MAX, bytesMax)
        : null;
    if (packed != null) {
      out.putType(RdbType.HASH_LISTPACK);
      out.putString(packed);
      return;
    }
    out.putType(RdbType.HASH);
    out.putLength(size);
    fieldsAndValues.each(out::putString);
  }

  /** What follows the type, field by field; one may come twice. */
  public static void read(RdbType type, RdbReader in, BiConsumer<byte[], byte[]> each) {
    read(type, in, (field, value, expireAtMs) -> {
      if (expireAtMs != 0) {
        in.countSkipped(UnsupportedPart.FIELD_EXPIRY);
      }
      each.accept(field, value);
    });
  }

  /** The same, with each field's expiry. */
  public static void read(RdbType type, RdbReader in, ExpiringField expiring) {
    BiConsumer<byte[], byte[]> each = (field, value) -> expiring.accept(field, value, 0);
    switch (type) {
      case HASH -> {
        for (long left = in.takePositiveCount(); left > 0; left--) {
          byte[] field = in.takeString();
          each.accept(field, in.takeString());
        }
      }
      case HASH_ZIPMAP -> readAll(new Zipmap(in.takePack()), in, each);
      case HASH_ZIPLIST -> readAll(new Ziplist(in.takePack()), in, each);
      case HASH_LISTPACK -> readAll(new Listpack(in.takePack()), in, each);
      case HASH_METADATA -> readWithMetadata(in, expiring);
      case HASH_LISTPACK_EX -> readExpiringListpack(in, expiring);
      case HASH_VALKEY -> readValkey(in, expiring);
      case HASH_TEMPLATE_LISTPACK, HASH_TEMPLATE_LISTPACK_REF, HASH_TEMPLATE_ARRAY, HASH_TEMPLATE_ARRAY_REF ->
        in.templates().readHash(type, each);
      default -> throw new IllegalStateException(type + " is no hash");
    }
  }

  /** {@code | earliest expiry 8 | count | expiry - earliest + 1 as a length, 0: none | field | value | ... |} */
  private static void readWithMetadata(RdbReader in, ExpiringField each) {
    long earliestMs = in.takeLong();
    for (long left = in.takePositiveCount(); left > 0; left--) {
      long offset = in.takeLength();
      each.accept(in.takeString(), in.takeString(), offset == 0 ? 0 : earliestMs + offset - 1);
    }
  }

  /** {@code | earliest expiry 8 | listpack of field, value, expiry (0: none) |} */
  private static void readExpiringListpack(RdbReader in, ExpiringField each) {
    in.takeLong();
    Listpack items = new Listpack(in.takePack());
    readAll(items, in, (field, value) -> each.accept(field, value, items.nextLong()));
  }

  /** {@code | count | field | value | expiry 8, -1: none | ... |} */
  private static void readValkey(RdbReader in, ExpiringField each) {
    for (long left = in.takePositiveCount(); left > 0; left--) {
      byte[] field = in.takeString();
      byte[] value = in.takeString();
      long expireAtMs = in.takeLong();
      each.accept(field, value, expireAtMs == -1 ? 0 : Math.max(expireAtMs, 1));
    }
  }

  private static void readAll(Packed items, RdbReader in, BiConsumer<byte[], byte[]> each) {
    while (items.hasNext()) {
      byte[] field = items.next();
      byte[] value = items.next();
      in.account(field.length + value.length);
      each.accept(field, value);
    }
  }
}
