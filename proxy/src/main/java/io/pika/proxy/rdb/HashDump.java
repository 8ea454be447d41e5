package io.pika.proxy.rdb;

import java.util.function.BiConsumer;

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

  private HashDump() {}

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
      case HASH_METADATA -> readWithMetadata(in, each);
      case HASH_LISTPACK_EX -> readExpiringListpack(in, each);
      case HASH_VALKEY -> readValkey(in, each);
      default -> throw new IllegalStateException(type + " is no hash");
    }
  }

  /** {@code | earliest expiry 8 | count | expiry as a length, 0: none | field | value | ... |} */
  private static void readWithMetadata(RdbReader in, BiConsumer<byte[], byte[]> each) {
    in.takeLong();
    for (long left = in.takePositiveCount(); left > 0; left--) {
      if (in.takeLength() != 0) {
        in.countSkipped(UnsupportedPart.FIELD_EXPIRY);
      }
      each.accept(in.takeString(), in.takeString());
    }
  }

  /** {@code | earliest expiry 8 | listpack of field, value, expiry (0: none) |} */
  private static void readExpiringListpack(RdbReader in, BiConsumer<byte[], byte[]> each) {
    in.takeLong();
    Listpack items = new Listpack(in.takePack());
    readAll(items, in, (field, value) -> {
      if (items.nextLong() != 0) {
        in.countSkipped(UnsupportedPart.FIELD_EXPIRY);
      }
      each.accept(field, value);
    });
  }

  /** {@code | count | field | value | expiry 8, -1: none | ... |} */
  private static void readValkey(RdbReader in, BiConsumer<byte[], byte[]> each) {
    for (long left = in.takePositiveCount(); left > 0; left--) {
      each.accept(in.takeString(), in.takeString());
      if (in.takeLong() != -1) {
        in.countSkipped(UnsupportedPart.FIELD_EXPIRY);
      }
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
