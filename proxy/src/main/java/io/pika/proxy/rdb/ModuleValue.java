package io.pika.proxy.rdb;

import java.util.ArrayList;
import java.util.List;

/**
 * The value of a key with a module type.
 *
 * @param items each a Long, a Double or a byte array
 */
public record ModuleValue(RdbType type, List<Object> items) {
  public static ModuleValue json(byte[] text) {
    return new ModuleValue(RdbType.JSON, List.of(text));
  }

  /** Reads what follows {@link RdbReader#takeType}. A JSON document comes as text, whatever its encoding. */
  public static ModuleValue read(RdbType type, RdbReader in) {
    return read(type, in, Long.MAX_VALUE);
  }

  /** The same, but throws {@link TooLongException} instead of converting a JSON document to a text above {@code convertedBytesMax}. */
  public static ModuleValue read(RdbType type, RdbReader in, long convertedBytesMax) {
    ModuleValue stored = readItems(type, in);
    return type == RdbType.JSON_CBOR
        ? json(
            CborJson.toText(stored.item(0, byte[].class), Math.min(convertedBytesMax, in.stringBytesMax())))
        : stored;
  }

  private static ModuleValue readItems(RdbType type, RdbReader in) {
    List<Object> items = new ArrayList<>();
    ModuleDump.readItems(in, item -> {
      in.account(item instanceof byte[] bytes ? bytes.length : 0);
      if (items.size() == ModuleDump.MAX_ITEMS) {
        throw new DamagedException("too many items in module data");
      }
      items.add(item);
    });
    return new ModuleValue(type, items);
  }

  public void write(RdbWriter out) {
    out.putType(type);
    ModuleDump.write(this, out);
  }

  /** As DUMP returns it. */
  public byte[] payload() {
    RdbWriter out = new RdbWriter(Long.MAX_VALUE);
    write(out);
    return Payload.of(out);
  }

  /** Throws {@link DamagedException} unless there is such an item. */
  public <T> T item(int index, Class<T> expected) {
    if (index >= items.size() || !expected.isInstance(items.get(index))) {
      throw new DamagedException("unexpected item in module data");
    }
    return expected.cast(items.get(index));
  }
}
