package io.pika.proxy.rdb;

/** Takes a value as it is read, piece by piece; a value has one kind, and calls of that kind only. */
public interface RdbValue {
  void string(byte[] value);

  /** The next item of a list. */
  void item(byte[] item);

  /** A member of a set. */
  void member(byte[] member);

  void field(byte[] field, byte[] value);

  /** The Unix time in milliseconds at which a field that was given before expires. Takers that store nothing may ignore it. */
  default void fieldExpiry(byte[] field, long expireAtMs) {}

  /** A member of a sorted set. */
  void scored(byte[] member, double score);

  StreamDump.Sink stream();

  /** A JSON document or a Bloom filter. Takers that store nothing may ignore it. */
  default void module(ModuleValue value) {}

  /** Reads what follows a type. */
  static void read(RdbType type, RdbReader in, RdbValue to) {
    switch (type.kind()) {
      case STRING -> to.string(StringDump.read(in));
      case LIST -> ListDump.read(type, in, to::item);
      case SET -> SetDump.read(type, in, to::member);
      case HASH -> HashDump.read(type, in, (field, value, expireAtMs) -> {
        to.field(field, value);
        if (expireAtMs != 0) {
          to.fieldExpiry(field, expireAtMs);
        }
      });
      case ZSET -> SortedSetDump.read(type, in, to::scored);
      case JSON, BLOOM -> to.module(ModuleValue.read(type, in));
      case STREAM -> StreamReader.read(type, in, to.stream());
    }
  }
}
