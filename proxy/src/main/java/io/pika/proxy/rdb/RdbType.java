package io.pika.proxy.rdb;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The forms in which RDB files and payloads of DUMP hold a value ({@code rdb.h} of Redis and Valkey). */
public enum RdbType {
  STRING(0, Kind.STRING),
  LIST(1, Kind.LIST),
  SET(2, Kind.SET),
  /** Scores are texts. */
  ZSET(3, Kind.ZSET),
  HASH(4, Kind.HASH),
  /** Scores are eight bytes. */
  ZSET_2(5, Kind.ZSET),
  HASH_ZIPMAP(9, Kind.HASH),
  LIST_ZIPLIST(10, Kind.LIST),
  SET_INTSET(11, Kind.SET),
  ZSET_ZIPLIST(12, Kind.ZSET),
  HASH_ZIPLIST(13, Kind.HASH),
  LIST_QUICKLIST(14, Kind.LIST),
  STREAM_LISTPACKS(15, Kind.STREAM),
  HASH_LISTPACK(16, Kind.HASH),
  ZSET_LISTPACK(17, Kind.ZSET),
  LIST_QUICKLIST_2(18, Kind.LIST),
  /** With the first and the largest deleted ID. */
  STREAM_LISTPACKS_2(19, Kind.STREAM),
  SET_LISTPACK(20, Kind.SET, 11),
  /** With each consumer's active time. */
  STREAM_LISTPACKS_3(21, Kind.STREAM, 11),
  /** With field expiry. Release candidates of Redis 7.4 used this code for another layout. */
  HASH_VALKEY(22, Kind.HASH, RdbVersion.VALKEY),
  /** With field expiry. */
  HASH_METADATA(24, Kind.HASH, 12),
  /** With field expiry. */
  HASH_LISTPACK_EX(25, Kind.HASH, 12),
  /** With idempotent producers. */
  STREAM_LISTPACKS_4(26, Kind.STREAM, 13),
  /** With pending entries that no consumer owns. */
  STREAM_LISTPACKS_5(27, Kind.STREAM, 14),
  /** Module types share a code, and differ in the id that follows it. */
  JSON(RdbType.MODULE_CODE, Kind.JSON),
  BLOOM(RdbType.MODULE_CODE, Kind.BLOOM),
  /** In CBOR. {@link ModuleValue#read} converts it to {@link #JSON}. */
  JSON_CBOR(RdbType.MODULE_CODE, Kind.JSON),
  /** See {@link HashTemplates} for these four. */
  HASH_TEMPLATE_LISTPACK(29, Kind.HASH, 15), HASH_TEMPLATE_LISTPACK_REF(30, Kind.HASH, 15),
  HASH_TEMPLATE_ARRAY(31, Kind.HASH, 15), HASH_TEMPLATE_ARRAY_REF(32, Kind.HASH, 15);

  static final int MODULE_CODE = 7;

  /** What a client calls the type. */
  public enum Kind {
    STRING, LIST, SET, HASH, ZSET, STREAM, JSON, BLOOM;

    /** As TYPE returns it. */
    public String typeName() {
      return switch (this) {
        case JSON -> "ReJSON-RL";
        case BLOOM -> "MBbloom--";
        default -> name().toLowerCase(Locale.ROOT);
      };
    }

    public static @Nullable Kind named(String typeName) {
      return Arrays.stream(values()).filter(kind -> kind.typeName().equalsIgnoreCase(typeName)).findAny()
          .orElse(null);
    }

    public boolean isModule() { return this == JSON || this == BLOOM; }
  }

  private static final Map<Integer, RdbType> BY_CODE = new HashMap<>();

  static {
    for (RdbType type : values()) {
      BY_CODE.put(type.code, type);
    }
    BY_CODE.remove(MODULE_CODE);
  }

  private final int code;
  private final Kind kind;
  private final int version;

  RdbType(int code, Kind kind) {
    this(code, kind, RdbVersion.WRITTEN);
  }

  RdbType(int code, Kind kind, int version) {
    this.version = version;
    this.code = code;
    this.kind = kind;
  }

  /** Null: a form that we do not know, such as a module's. */
  public static @Nullable RdbType of(int code) {
    return BY_CODE.get(code);
  }

  /** Null also if the code means something else, or nothing, in that version. */
  static @Nullable RdbType of(int code, int version) {
    RdbType type = of(code);
    if (type == null || type.version == RdbVersion.WRITTEN) {
      return type;
    }
    boolean redisOnly = RdbVersion.isRedisOnly(type.version);
    return version < type.version || redisOnly && version == RdbVersion.VALKEY ? null : type;
  }

  /** The RDB version that a payload of this type declares. */
  int version() {
    return version;
  }

  /** Whether the value needs other parts of its file, and so cannot be a payload. */
  boolean refersToTemplate() {
    return this == HASH_TEMPLATE_LISTPACK_REF || this == HASH_TEMPLATE_ARRAY_REF;
  }

  public int code() {
    return code;
  }

  public Kind kind() {
    return kind;
  }
}
