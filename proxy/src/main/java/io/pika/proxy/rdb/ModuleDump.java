package io.pika.proxy.rdb;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The data of a module. Each item is tagged, so reading or skipping it needs no knowledge of the module.
 *
 * <pre>| id: nine 6-bit characters, 10-bit version | tag | item | ... | 0 |</pre>
 */
final class ModuleDump {
  static final int MAX_ITEMS = 16_384;

  private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  private static final int VERSION_BITS = 10;
  /** Version 3 is JSON text, which Redis and Valkey both read. */
  private static final long JSON_ID = id(RdbType.Kind.JSON, 3);
  /** Version 4 is CBOR, which Redis writes since 8.8. */
  private static final long JSON_CBOR_ID = id(RdbType.Kind.JSON, 4);
  private static final long BLOOM_ID = id(RdbType.Kind.BLOOM, 4);
  private static final int SIGNED = 1;
  private static final int UNSIGNED = 2;
  private static final int FLOAT = 3;
  private static final int DOUBLE = 4;
  private static final int STRING = 5;

  private ModuleDump() {}

  private static long id(RdbType.Kind kind, int version) {
    return (kind.typeName().chars().mapToLong(ALPHABET::indexOf).reduce(0,
        (id, next) -> (id << 6) | next) << VERSION_BITS) | version;
  }

  /** Null for another module, or another encoding version. */
  static @Nullable RdbType typeOf(long id) {
    if (id == JSON_CBOR_ID) {
      return RdbType.JSON_CBOR;
    }
    return id == JSON_ID ? RdbType.JSON : id == BLOOM_ID ? RdbType.BLOOM : null;
  }

  /** The name of the type, with the version if only that is unsupported. */
  static String describe(long id) {
    StringBuilder name = new StringBuilder();
    for (int shift = 58; shift >= VERSION_BITS; shift -= 6) {
      name.append(ALPHABET.charAt((int) (id >>> shift) & 0x3f));
    }
    return RdbType.Kind.named(name.toString()) == null || typeOf(id) != null
        ? name.toString()
        : name + " (encoding version " + (id & ((1 << VERSION_BITS) - 1)) + ")";
  }

  /** Skips the items that follow an id, and describes their type. */
  static String skip(long id, RdbReader in) {
    readItems(in, _ -> {});
    return describe(id);
  }

  static void readItems(RdbReader in, Consumer<Object> items) {
    for (int tag = in.takeByte(); tag != 0; tag = in.takeByte()) {
      switch (tag) {
        case SIGNED, UNSIGNED -> items.accept(in.takeLength());
        case FLOAT -> items.accept((double) Float.intBitsToFloat((int) in.takeInt()));
        case DOUBLE -> items.accept(Double.longBitsToDouble(in.takeLong()));
        case STRING -> items.accept(in.takePack());
        default -> throw new DamagedException("unknown tag " + tag + " in module data");
      }
    }
  }

  static void write(ModuleValue value, RdbWriter out) {
    out.putLength(value.type() == RdbType.JSON ? JSON_ID : BLOOM_ID);
    for (Object item : value.items()) {
      if (item instanceof Long number) {
        out.put(UNSIGNED);
        out.putLength(number);
      } else if (item instanceof Double number) {
        out.put(DOUBLE);
        out.putLittleEndian(Double.doubleToLongBits(number), Long.BYTES);
      } else {
        out.put(STRING);
        out.putString((byte[]) item);
      }
    }
    out.put(0);
  }
}
