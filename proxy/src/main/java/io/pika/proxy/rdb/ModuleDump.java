package io.pika.proxy.rdb;

/**
 * Skips the data of a module. Each item is tagged, so this needs no knowledge of the module.
 *
 * <pre>| id: nine 6-bit characters, 10-bit version | tag | item | ... | 0 |</pre>
 */
final class ModuleDump {
  private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  private static final int SIGNED = 1;
  private static final int UNSIGNED = 2;
  private static final int FLOAT = 3;
  private static final int DOUBLE = 4;
  private static final int STRING = 5;

  private ModuleDump() {}

  /** Returns the name of the module's type. */
  static String skip(RdbReader in) {
    long id = in.takeLength();
    for (int tag = in.takeByte(); tag != 0; tag = in.takeByte()) {
      switch (tag) {
        case SIGNED, UNSIGNED -> in.takeLength();
        case FLOAT -> in.takeInt();
        case DOUBLE -> in.takeLong();
        case STRING -> in.takePack();
        default -> throw new DamagedException("unknown tag " + tag + " in module data");
      }
    }
    StringBuilder name = new StringBuilder();
    for (int shift = 58; shift >= 10; shift -= 6) {
      name.append(ALPHABET.charAt((int) (id >>> shift) & 0x3f));
    }
    return name.toString();
  }
}
