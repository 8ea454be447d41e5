package io.pika.proxy.rdb;

/** The versions of the RDB format. Redis and Valkey share those up to 11, and number later types independently. */
final class RdbVersion {
  /** Of Redis 7.0; DUMP writes it. */
  static final int WRITTEN = 10;
  static final int LAST_SHARED = 11;
  /** Of Redis 8.10. */
  static final int MAX_REDIS = 15;
  /** Of Valkey 9. */
  static final int VALKEY = 80;

  private RdbVersion() {}

  /** Whether only Redis writes this version. */
  static boolean isRedisOnly(int version) {
    return version > LAST_SHARED && version != VALKEY;
  }

  static boolean isKnown(int version) {
    return version <= MAX_REDIS || version == VALKEY;
  }
}
